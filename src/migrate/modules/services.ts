/** @module Translates the modules that control services, wait for them or reboot the host. */
import { type Expr, literal, literalValue, template } from "../expression/expr.ts";
import { and, conditional, equals, not, or, orElse } from "../expression/logic.ts";
import type { ModuleTask, ModuleTranslator, StepDraft } from "./module-translator.ts";
import {
  branch,
  isOneOf,
  isPossible,
  isSet,
  isTrue,
  listSamples,
  restrict,
  takeDefaults,
  takeRequired,
  takeState,
  translateValue,
} from "./parameters/choices.ts";
import { takeRegExp } from "./parameters/python-regexp.ts";
import { conditionalCommand, sh } from "./parameters/shell-words.ts";
import { editOutline, outline, textIfSet } from "./parameters/strings.ts";

const runningStates = { started: true, stopped: false };
const actionStates = { restarted: "restart", reloaded: "reload" };

/**
 * Builds the condition that `state` asks for a restart or reload. Unless the project uses both sorts of state, a computed
 * state gets only one step, which fails for the other sort.
 */
function isAction(task: ModuleTask, state: Expr | undefined): Expr {
  if (state === undefined) return literal(false);
  const sorts = new Set(listSamples(task, state).map((one) => Object.hasOwn(actionStates, String(one))));
  const condition = isOneOf(state, Object.keys(actionStates));
  const isMixed =
    sorts.size > 1 ||
    [runningStates, actionStates].every((table) =>
      Object.keys(table).some((name) => state.source.includes(`"${name}"`)),
    );
  if (literalValue(condition) !== undefined || isMixed) return condition;
  return literal(
    sorts.size === 1 ? sorts.has(true) : task.isHandler || /"re(?:start|load)ed"/.test(state.source),
  );
}

function serviceSteps(task: ModuleTask, name: Expr): readonly StepDraft[] {
  const [state, enabled, masked] = [
    task.takeString("state"),
    task.takeBool("enabled"),
    task.takeBool("masked"),
  ];
  const acts = isAction(task, state);
  const isMixed = literalValue(acts) === undefined;
  const table = isMixed ? { ...runningStates, restarted: null, reloaded: null } : runningStates;
  const running = state && isPossible(not(acts)) ? translateValue(task, "state", state, table) : undefined;
  const systemctl = (value: Expr | undefined, yes: string, no: string) =>
    textIfSet(value, (one) => sh`systemctl ${{ raw: conditional(one, yes, no) }} ${name} && `);
  const shell = template(
    systemctl(masked, "mask", "unmask"),
    systemctl(enabled, "enable", "disable"),
    systemctl(running, "start", "stop"),
    "true",
  );
  const settled = branch(or(state ? not(acts) : undefined, literal(Boolean(enabled ?? masked))), () => [
    {
      kind: "service",
      settings: { name, running, enabled, masked },
      shell: editOutline(shell, (text) => text.replace(/ && true$/, "")),
    },
  ]);
  const actions = branch(and(acts, isSet(state)), () => {
    const action = isMixed
      ? conditional(equals(state!, "reloaded"), "reload", "restart")
      : orElse(translateValue(task, "state", state!, actionStates), "restart");
    if (literalValue(action) === "reload" || listSamples(task, state).includes("reloaded"))
      task.differ("reload-stopped");
    const verb = literalValue(action) === "reload" ? "reload-or-restart" : { raw: action };
    return [
      {
        kind: "service",
        suffix: settled.length > 0 ? "action" : undefined,
        settings: { name, action },
        shell: sh`systemctl ${verb} ${name}`,
      },
    ];
  });
  return [...settled, ...actions];
}

const service: ModuleTranslator = {
  names: ["service", "systemd", "systemd_service", "sysvinit"],
  becomes:
    "`service`. Conn3x reloads systemd when necessary, so `daemon_reload` needs a `command` only if it stands alone. Unlike in Ansible, a start fails if the service does not run afterwards, for example because a condition of its unit is not met.",
  translate(task) {
    takeDefaults(task, { scope: "system", arguments: "", runlevel: "default", force: false, pattern: null });
    const name = task.takeString("name", "service", "unit");
    const steps = name ? serviceSteps(task, name) : [];
    const daemonSteps = (verb: string, isNeeded: boolean) =>
      branch(and(isTrue(task.takeBool(`daemon_${verb}`, `daemon-${verb}`)), literal(isNeeded)), () => [
        {
          kind: "command",
          suffix: steps.length > 0 ? verb : undefined,
          settings: { run: `systemctl daemon-${verb}` },
        },
      ]);
    return [...daemonSteps("reload", steps.length === 0), ...daemonSteps("reexec", true), ...steps];
  },
};

const apache2Module: ModuleTranslator = {
  names: ["apache2_module"],
  becomes: "A `command` that runs `a2enmod` or `a2dismod` if necessary.",
  translate(task) {
    const [name, isPresent] = [takeRequired(task, "name"), equals(takeState(task), "present")];
    const force = { raw: conditional(isTrue(task.takeBool("force")), " -f", "") };
    const run = sh`${{ raw: conditional(isPresent, "a2enmod", template("a2dismod", force.raw)) }} ${name}`;
    const unless = sh`test ${{ raw: conditional(isPresent, "-e", "! -e") }} ${template("/etc/apache2/mods-enabled/", name, ".load")}`;
    return [conditionalCommand(run, unless, name)];
  },
};

const waitFor: ModuleTranslator = {
  names: ["wait_for"],
  becomes: "`wait_for`, for a port or a path.",
  translate(task) {
    task.differ("check-once");
    const [port, path, host] = [task.take("port"), task.takeString("path"), task.takeString("host")];
    const pattern = takeRegExp(task, "file", "search_regex");
    const timing = { timeout: task.take("timeout"), interval: task.take("sleep") };
    const given = task.takeString("state");
    const state =
      given &&
      translateValue(task, "state", given, {
        started: null,
        present: null,
        stopped: "absent",
        absent: "absent",
      });
    if (port === undefined && path === undefined)
      return [{ kind: "command", settings: { run: sh`sleep ${orElse(timing.timeout, 300)}` } }];
    if (pattern && !path)
      task.manual("A wait_for step cannot search the response of a port. Write it with a command.");
    const isRemote = host !== undefined && !/^(?:localhost|127\.0\.0\.1|::1|0\.0\.0\.0)$/.test(outline(host));
    const condition = path
      ? pattern
        ? { command: sh`grep -qP ${pattern} ${path}` }
        : { path }
      : isRemote
        ? { command: sh`timeout 5 bash -c ': </dev/tcp/$0/$1' ${host} ${port!}` }
        : { port };
    return [{ kind: "wait_for", settings: { ...condition, state, ...timing } }];
  },
};

const reboot: ModuleTranslator = {
  names: ["reboot"],
  becomes: "`reboot`",
  translate(task) {
    // These commands succeed as soon as a login does.
    restrict(task, "test_command", task.takeString("test_command"), ["whoami", "uptime"]);
    if (!task.inProcedure && !task.isHandler) task.differ("reboot-once");
    return [{ kind: "reboot", settings: { timeout: task.take("reboot_timeout") } }];
  },
};

const connectionCheck: ModuleTranslator = {
  names: ["ping", "wait_for_connection"],
  becomes: "No step.",
  translate(task) {
    takeDefaults(task, { data: "pong" });
    task.differ("connection-check");
    return [];
  },
};

export const serviceTranslators: readonly ModuleTranslator[] = [
  service,
  apache2Module,
  waitFor,
  reboot,
  connectionCheck,
];
