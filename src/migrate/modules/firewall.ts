/** @module Translates `ufw` and `firewalld`. The steps run the firewall's own program, so the rules have the same form and order as with Ansible. */
import { type Expr, template } from "../expression/expr.ts";
import { conditional, equals, mapValue, not, or, orElse } from "../expression/logic.ts";
import type { ModuleTask, ModuleTranslator, StepDraft } from "./module-translator.ts";
import { branch, isSet, isTrue, takeState, translateValue } from "./parameters/choices.ts";
import { conditionalCommand, sh } from "./parameters/shell-words.ts";
import { replaceAll, textIfSet } from "./parameters/strings.ts";

function ruleStep(task: ModuleTask, rule: Expr, direction: Expr | undefined): StepDraft {
  const word = (keyword: string, value: Expr | undefined) => textIfSet(value, (one) => sh`${keyword} ${one}`);
  const flag = (name: string) => conditional(isTrue(task.takeBool(name)), ` ${name}`, "");
  const isDeleted = isTrue(task.takeBool("delete"));
  const words = template(
    flag("route"),
    conditional(isDeleted, " delete", ""),
    word("", rule),
    word("", direction),
    word(" on", task.takeString("interface", "if")),
    word(" in on", task.takeString("interface_in", "if_in")),
    word(" out on", task.takeString("interface_out", "if_out")),
    flag("log"),
    word(" from", orElse(task.takeString("from_ip", "from", "src"), "any")),
    word(" port", task.takeString("from_port")),
    word(" to", orElse(task.takeString("to_ip", "dest", "to"), "any")),
    word(" port", task.takeString("to_port", "port")),
    word(" proto", task.takeString("proto", "protocol")),
    word(" app", task.takeString("name", "app")),
    word(" comment", task.takeString("comment")),
  );
  // A dry run prints the new rule set, or one message for each IP version that needs no change.
  const unless = sh`out=$(LC_ALL=C ufw --dry-run${{ raw: words }}) && ! printf '%s\n' "$out" | grep -qvE '^(Skipping|Could not delete)'`;
  return { ...conditionalCommand(template("ufw", words), unless), isOrdered: true };
}

function policyStep(task: ModuleTask, policy: Expr, given: Expr | undefined): StepDraft {
  const direction = orElse(given, "incoming");
  const chain = translateValue(task, "direction", direction, {
    incoming: "INPUT",
    outgoing: "OUTPUT",
    routed: "FORWARD",
  });
  const target = translateValue(task, "default", policy, { allow: "ACCEPT", deny: "DROP", reject: "REJECT" });
  const unless = sh`grep -qx ${template("DEFAULT_", chain, '_POLICY="', target, '"')} /etc/default/ufw`;
  return conditionalCommand(sh`ufw default ${policy} ${direction}`, unless, direction);
}

function stateStep(task: ModuleTask, state: Expr): StepDraft {
  const verb = translateValue(task, "state", state, {
    enabled: "enable",
    disabled: "disable",
    reloaded: "reload",
    reset: "reset",
  });
  const status = translateValue(task, "state", state, {
    enabled: "active",
    disabled: "inactive",
    reloaded: null,
    reset: null,
  });
  const unless = mapValue(status, (one) => sh`LC_ALL=C ufw status | grep -qx ${template("Status: ", one)}`);
  return { kind: "command", settings: { run: sh`ufw --force ${verb}`, unless } };
}

function loggingStep(level: Expr): StepDraft {
  const expected = conditional(equals(level, "on"), "(low|medium|high|full)", level);
  return conditionalCommand(
    sh`ufw logging ${level}`,
    sh`grep -qxE ${template("LOGLEVEL=", expected)} /etc/ufw/ufw.conf`,
  );
}

const ufw: ModuleTranslator = {
  names: ["ufw"],
  becomes:
    "A `command` that runs `ufw` if the rule or setting is missing. Consider a `firewall_rules` step, which protects against a lockout.",
  translate(task) {
    const direction = task.takeString("direction");
    const logging = task.takeString("logging");
    const parts: readonly [string, Expr | undefined, (value: Expr) => StepDraft][] = [
      ["state", task.takeString("state"), (state) => stateStep(task, state)],
      ["policy", task.takeString("default", "policy"), (policy) => policyStep(task, policy, direction)],
      ["rule", task.takeString("rule"), (rule) => ruleStep(task, rule, direction)],
      ["logging", logging && replaceAll(replaceAll(logging, /^True$/, "on"), /^False$/, "off"), loggingStep],
    ];
    const given = parts.filter(([, value]) => value !== undefined);
    return given.flatMap(([suffix, value, build]) =>
      branch(isSet(value), () => [
        { ...build({ ...value!, nullable: false }), suffix: given.length > 1 ? suffix : undefined },
      ]),
    );
  },
};

/** Changes the permanent configuration, whether or not firewalld is running. */
const permanentCommand =
  "$(firewall-cmd -q --state && echo firewall-cmd --permanent || echo firewall-offline-cmd)";

const firewalld: ModuleTranslator = {
  names: ["firewalld"],
  becomes:
    "A `command` that runs `firewall-cmd` for a service, port, protocol, source, rich rule or ICMP block. Consider a `firewall_rules` step, which protects against a lockout.",
  translate(task) {
    const subjects = ["service", "port", "protocol", "source", "rich_rule", "icmp_block"].filter((name) =>
      task.has(name),
    );
    if (subjects.length === 0)
      task.manual("The task changes a zone itself. Run firewall-cmd in a command step.");
    const option = template(
      ...[...subjects, "zone"].map((name) =>
        textIfSet(
          task.takeString(name),
          (one) => sh`${name === "zone" ? " --zone" : name.replace("_", "-")}=${one}`,
        ),
      ),
    );
    const isEnabled = equals(takeState(task, ["enabled", "disabled"]), "enabled");
    const isPermanent = isTrue(task.takeBool("permanent"));
    const build = (program: string, skip: Expr | string = "") =>
      conditionalCommand(
        template(program, conditional(isEnabled, " --add-", " --remove-"), option),
        template(skip, program, " --query-", option, " | grep -qx ", conditional(isEnabled, "yes", "no")),
      );
    const ifStopped = conditional(isTrue(task.takeBool("offline")), "! firewall-cmd -q --state || ", "");
    return [
      ...branch(isPermanent, () => [build(permanentCommand)]),
      ...branch(or(isTrue(task.takeBool("immediate")), not(isPermanent)), () => [
        { ...build("firewall-cmd", ifStopped), suffix: "runtime" },
      ]),
    ];
  },
};

export const firewallTranslators: readonly ModuleTranslator[] = [ufw, firewalld];
