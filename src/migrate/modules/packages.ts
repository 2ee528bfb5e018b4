/** @module Translates the modules that install packages. */
import { call, type Expr, hcl, list, literal, literalValue, template } from "../expression/expr.ts";
import { and, conditional, equals, firstValid, mapValue, not, or, orElse } from "../expression/logic.ts";
import { asList } from "../expression/parameter-types.ts";
import type { ModuleTask, ModuleTranslator, Settings, StepDraft } from "./module-translator.ts";
import {
  branch,
  forbid,
  hasSample,
  isOneOf,
  isPossible,
  isSet,
  isTrue,
  listSamples,
  onlyIf,
  restrict,
  takeDefaults,
  takeNonEmpty,
  takePresence,
  takeRequired,
  takeSecurityChecks,
  takeState,
  translateValue,
} from "./parameters/choices.ts";
import { takePath } from "./parameters/file-attributes.ts";
import { conditionalCommand, escapeCommandLine, quoteWords, sh } from "./parameters/shell-words.ts";
import { baseName, foldString, joinList, matchParts, outline, textIfSet } from "./parameters/strings.ts";

const aptGet =
  "DEBIAN_FRONTEND=noninteractive apt-get -q -y -o Dpkg::Options::=--force-confdef -o Dpkg::Options::=--force-confold";

/** Takes `state`, and converts it to the state of a `package` step. It is null for `present`. */
function takePackageState(task: ModuleTask): Expr {
  const purge = isTrue(task.takeBool("purge"));
  const given = orElse(task.takeString("state"), "present");
  const synonyms = {
    present: "present",
    installed: "present",
    latest: "latest",
    absent: "absent",
    removed: "absent",
  };
  const isRenamed = literalValue(given) !== undefined || hasSample(task, given, /^(?:installed|removed)$/);
  const state = isRenamed ? translateValue(task, "state", given, synonyms) : given;
  const purged = conditional(and(purge, equals(state, "absent")), "purged", state);
  return literalValue(purged) === "present" ? literal(null) : purged;
}

const hasVersion = (task: ModuleTask, names: Expr): boolean =>
  /"[^"]*=[^"]*"/.test(names.source) || hasSample(task, names, /=/);

/** Returns the `package` steps for a name, a list of names or a loop over them. A pinned version needs its own step. */
function packageSteps(task: ModuleTask, given: Expr, settings: Settings): readonly StepDraft[] {
  const step = (selection: Settings): StepDraft => ({
    kind: "package",
    settings: { ...selection, ...settings },
  });
  const isPinned = hasVersion(task, given);
  const isShared = !Object.values(settings).some(
    (one) => typeof one === "object" && one && task.dependsOnItem(one),
  );
  const collected = task.dependsOnItem(given) && isShared && !isPinned ? task.collectLoop(given) : undefined;
  const hasCommas = outline(given).includes(",") || hasSample(task, given, /,/);
  const isOneName =
    given.type === "string" ||
    (given.type === "any" && isPinned && !listSamples(task, given).some(Array.isArray));
  if (collected === undefined && isOneName && !hasCommas)
    return [step(isPinned ? splitVersion(given) : { name: given })];
  const names = collected
    ? given.type === "string"
      ? collected
      : call("list", "flatten", collected)
    : given.type === "any" && !hasCommas
      ? call("list", "flatten", list([given]))
      : asList(given);
  if (names.shape?.kind !== "list") {
    if (hasSample(task, names, /=/))
      task.manual("A computed list of packages contains versions. Write one package step for each version.");
    const key = task.dependsOnItem(names) ? joinList(",", names) : undefined;
    return [{ ...step({ names }), when: hcl("bool")`length(${names}) > 0`, key }];
  }
  const pinned = names.shape.items.filter((name) => outline(name).includes("="));
  const plain = names.shape.items.filter((name) => !pinned.includes(name));
  const isFlat = plain.every(({ type }) => type === "string");
  return [
    ...(plain.length === 0
      ? []
      : [
          step(
            plain.length === 1 && isFlat
              ? { name: plain[0] }
              : { names: isFlat ? list(plain) : call("list", "flatten", list(plain)) },
          ),
        ]),
    ...pinned.map((name, at) => ({ ...step(splitVersion(name)), suffix: `pinned_${at + 1}` })),
  ];
}

function splitVersion(spec: Expr): Settings {
  const [name, version] = matchParts(spec, /^([^=<>]+)=(.+)$/) ?? [];
  if (name && version) return { name, version };
  return {
    name: hcl("string")`split("=", ${spec})[0]`,
    version: firstValid(hcl("string")`split("=", ${spec})[1]`, null),
  };
}

/** The values of `use` that stand for the host's own package manager. */
const systemManagers = ["auto", "apt", "dnf", "dnf5", "yum", "zypper", "apk", "pacman"];

/** Takes a list that the translation supports only if it is empty. */
function takeEmptyList(task: ModuleTask, name: string): void {
  const given = task.takeList(name);
  const isUsed =
    given &&
    orElse(
      mapValue(given, (all) => not(equals(joinList("", all), ""))),
      false,
    );
  if (isUsed) forbid(task, isUsed, `The translation of ${task.module} does not support ${name}.`);
}

/**
 * Takes `policy_rc_d`, and returns `start_services`. Unlike Ansible's policy, that setting lets a package stop or
 * restart a running service, so it suits only the installation of a missing package.
 */
function takeServicePolicy(task: ModuleTask, onlyInstalls: Expr): Expr | undefined {
  const policy = task.takeString("policy_rc_d");
  restrict(task, "policy_rc_d", policy, ["101"]);
  forbid(
    task,
    and(isSet(policy), not(onlyInstalls)),
    "The parameter policy_rc_d has a translation only for installing packages by name, without versions.",
  );
  return policy && onlyIf(isSet(policy), false);
}

const packageModule: ModuleTranslator = {
  names: ["package", "apt", "dnf", "dnf5", "yum", "zypper", "apk", "pacman"],
  becomes:
    "`package` or `package_upgrade`. A loop becomes one list of names. `deb`, `autoremove` and `autoclean` become a `command`. `policy_rc_d: 101` becomes `start_services = false`.",
  translate(task) {
    restrict(task, "use", task.takeString("use"), systemManagers);
    restrict(task, "dpkg_options", task.takeString("dpkg_options"), [
      "force-confdef,force-confold",
      "force-confold,force-confdef",
    ]);
    takeDefaults(task, { only_upgrade: false, allow_unauthenticated: false });
    takeSecurityChecks(
      task,
      true,
      ["force", "disable_gpg_check"],
      "Add the repository's key, and remove the parameter.",
    );
    takeEmptyList(task, "enablerepo");
    takeEmptyList(task, "disablerepo");
    const name = task.take("name", "package", "pkg");
    const state = takePackageState(task);
    const updatesLists = or(
      isTrue(task.takeBool("update_cache", "update-cache", "expire-cache")),
      literal(task.has("cache_valid_time")),
    );
    const timing = {
      cache_valid_time: task.take("cache_valid_time"),
      lock_timeout: task.take("lock_timeout"),
    };
    const removesDependents = isOneOf(
      orElse(state, "present"),
      isPossible(equals(state, "purged")) && state.source.includes("purged")
        ? ["absent", "purged"]
        : ["absent"],
    );
    const isPinned = name !== undefined && hasVersion(task, name);
    // A step always installs the version that it names.
    const allowsDowngrade = task.takeBool("allow_downgrade");
    if (isPinned) restrict(task, "allow_downgrade", allowsDowngrade, [true]);
    const doesMore = isPinned || task.has("deb", "upgrade", "autoremove");
    const onlyInstalls = and(literal(!doesMore), equals(orElse(state, "present"), "present"));
    const settings = {
      state,
      start_services: takeServicePolicy(task, onlyInstalls),
      install_recommends: task.takeBool("install_recommends", "install-recommends"),
      default_release: takeNonEmpty(task, "default_release", "default-release"),
      allow_removal: onlyIf(removesDependents, list(["*"])),
      ...timing,
    };
    const upgradesAll = literalValue(name) === "*" && literalValue(state) === "latest";
    if (!upgradesAll) takeEmptyList(task, "exclude");
    const steps = [
      ...upgradeSteps(task, upgradesAll, timing),
      ...(name === undefined || upgradesAll ? [] : packageSteps(task, name, settings)),
      ...(task.has("deb") ? debSteps(task, state) : []),
      ...cleanupSteps(task, state),
    ];
    if (steps.length > 0 || !isPossible(updatesLists)) return steps;
    if (task.module === "apt" && (task.isHandler || task.inProcedure))
      return branch(updatesLists, () => [{ kind: "command", settings: { run: "apt-get -q update" } }]);
    task.differ("package-lists");
    return [];
  },
};

function upgradeSteps(task: ModuleTask, upgradesAll: boolean, timing: Settings): readonly StepDraft[] {
  const given = task.takeString("upgrade");
  const upgrade = upgradesAll ? literal("safe") : orElse(given, "no");
  const security = task.takeBool("security");
  if (!upgradesAll) restrict(task, "security", security, [false]);
  return branch(not(isOneOf(upgrade, ["no", "False"])), () => {
    takeDefaults(task, { default_release: null, "default-release": null });
    const allowed = onlyIf(isOneOf(upgrade, ["dist", "full"]), list(["*"]));
    return [
      {
        kind: "package_upgrade",
        suffix: task.has("name") ? "upgrade" : undefined,
        settings: {
          security_only: security,
          exclude: upgradesAll ? task.takeList("exclude") : undefined,
          allow_removal: allowed,
          ...timing,
        },
      },
    ];
  });
}

function debSteps(task: ModuleTask, state: Expr): readonly StepDraft[] {
  restrict(task, "state", state, ["present"]);
  const deb = takePath(task, "deb");
  const isUrl = outline(deb).includes("://") || hasSample(task, deb, /:\/\//);
  const path = isUrl ? template("/var/cache/apt/", baseName(deb)) : deb;
  if (isUrl)
    task.differ("first-apply-repeats", "The package file is downloaded to /var/cache/apt and kept there.");
  const recommends = task.takeBool("install_recommends", "install-recommends");
  const options = template(
    textIfSet(recommends, (one) => conditional(one, " --install-recommends", " --no-install-recommends")),
    conditional(isTrue(task.takeBool("allow_downgrade")), " --allow-downgrades", ""),
  );
  const installed = sh`[ "$(dpkg-query -W -f '${"${db:Status-Status} ${Version}"}' "$(dpkg-deb -f ${path} Package)")" = "installed $(dpkg-deb -f ${path} Version)" ]`;
  return [
    ...(isUrl
      ? [{ kind: "download", suffix: "download", isAuxiliary: true, settings: { path, url: deb } }]
      : []),
    conditionalCommand(sh`${aptGet}${{ raw: options }} install ${path}`, installed, deb),
  ];
}

function cleanupSteps(task: ModuleTask, state: Expr): readonly StepDraft[] {
  if (task.module !== "apt") return [];
  const purge =
    literalValue(state) === "purged" || literalValue(task.takeBool("purge")) === true ? " --purge" : "";
  const commands = {
    autoremove: conditionalCommand(
      sh`${aptGet}${purge} autoremove`,
      sh`! apt-get -s autoremove | grep -q '^Remv '`,
    ),
    autoclean: conditionalCommand(sh`apt-get -q autoclean`, sh`! apt-get -s autoclean | grep -q '^Del '`),
    clean: conditionalCommand(sh`apt-get clean`, sh`! ls /var/cache/apt/archives/*.deb`),
  };
  return Object.entries(commands).flatMap(([name, draft]) =>
    branch(isTrue(task.takeBool(name)), () => [{ ...draft, suffix: name }]),
  );
}

const debconf: ModuleTranslator = {
  names: ["debconf"],
  becomes: "`debconf`",
  translate(task) {
    takeDefaults(task, { unseen: false });
    const question = takeRequired(task, "question", "selection", "setting");
    const type = takeRequired(task, "vtype");
    const given = task.take("value", "answer") ?? literal("");
    const text = given.type === "list" ? joinList(", ", given) : given;
    const lowered = foldString(
      text,
      (one) => one.toLowerCase(),
      (one) => call("string", "lower", one),
    );
    const isPassword =
      literalValue(type) === undefined && !hasSample(task, type, /^password$/)
        ? literal(false)
        : equals(type, "password");
    const settings = {
      package: takeRequired(task, "name", "pkg"),
      question,
      type: onlyIf(not(isPassword), type),
      value: onlyIf(
        not(isPassword),
        conditional(equals(type, "boolean"), lowered, { ...text, type: "string" }),
      ),
      password: onlyIf(isPassword, text),
    };
    return [{ kind: "debconf", settings, key: question }];
  },
};

const dpkgSelections: ModuleTranslator = {
  names: ["dpkg_selections"],
  becomes: "A `command` that sets the selection if it differs.",
  translate(task) {
    const [name, selection] = [takeRequired(task, "name"), takeRequired(task, "selection")];
    const run = sh`echo ${name} ${selection} | dpkg --set-selections`;
    return [
      conditionalCommand(
        run,
        sh`[ "$(dpkg --get-selections ${name} | awk '{ print $2; exit }')" = ${selection} ]`,
        name,
      ),
    ];
  },
};

const pip: ModuleTranslator = {
  names: ["pip"],
  becomes: "`python_environment` with `virtualenv`, and otherwise a `command`.",
  translate(task) {
    const [given, version, requirements] = [
      task.takeList("name"),
      takeNonEmpty(task, "version"),
      task.takeString("requirements"),
    ];
    const pin = (names: Expr) =>
      list([
        template(
          joinList("", names),
          textIfSet(version, (one) => (/^[<>=!~]/.test(outline(one)) ? one : template("==", one))),
        ),
      ]);
    const names = given && version ? pin(given) : given;
    if (task.has("virtualenv")) {
      takeDefaults(task, { state: "present" });
      const command = task.takeString("virtualenv_command");
      const interpreter = command && matchParts(command, /^(\S+) -m venv$/)?.[0];
      if (!interpreter && hasSample(task, command, /\s(?!-m venv$|venv$)/))
        task.manual("The parameter virtualenv_command has options. Write a python_environment step.");
      task.differ("first-apply-repeats", "The environment is created with the venv module.");
      const settings = {
        path: takePath(task, "virtualenv"),
        packages: (names && task.dependsOnItem(names) && mapFlat(task.collectLoop(names))) || names,
        requirements_file: requirements,
        python: task.takeString("virtualenv_python") ?? interpreter,
        system_site_packages: task.takeBool("virtualenv_site_packages"),
      };
      return [{ kind: "python_environment", settings }];
    }
    const verbs = {
      present: "install",
      latest: "install -U",
      forcereinstall: "install -U --force-reinstall",
      absent: "uninstall -y",
    };
    const run = template(
      conditional(isTrue(task.takeBool("break_system_packages")), "PIP_BREAK_SYSTEM_PACKAGES=1 ", ""),
      sh`${orElse(task.takeString("executable"), "pip3")} `,
      translateValue(task, "state", orElse(task.takeString("state"), "present"), verbs),
      textIfSet(task.takeString("extra_args"), (extra) => template(" ", escapeCommandLine(task, extra))),
      textIfSet(requirements, (file) => sh` -r ${file}`),
      textIfSet(names, (all) => template(" ", quoteWords(all))),
    );
    const when =
      names && !requirements && names.shape?.kind !== "list" ? hcl("bool")`length(${names}) > 0` : undefined;
    return [{ kind: "command", settings: { run, cwd: task.takeString("chdir") }, when }];
  },
};

const mapFlat = (lists: Expr | undefined): Expr | undefined => lists && call("list", "flatten", lists);

/** Returns the commands that install or remove one package of a language's package manager. */
const installOrRemove = (
  task: ModuleTask,
  name: Expr,
  install: Expr,
  remove: Expr,
  isInstalled: Expr,
): readonly StepDraft[] => {
  const isPresent = equals(takeState(task), "present");
  return [
    conditionalCommand(
      conditional(isPresent, install, remove),
      conditional(isPresent, isInstalled, template("! ", isInstalled)),
      name,
    ),
  ];
};

const npm: ModuleTranslator = {
  names: ["npm"],
  becomes: "A `command` that installs or removes one global package.",
  translate(task) {
    restrict(task, "global", isTrue(task.takeBool("global")), [true]);
    const name = takeRequired(task, "name");
    const spec = template(
      name,
      textIfSet(task.takeString("version"), (version) => template("@", version)),
    );
    return installOrRemove(
      task,
      name,
      sh`npm install --global ${spec}`,
      sh`npm uninstall --global ${name}`,
      sh`npm ls --global --depth=0 ${spec}`,
    );
  },
};

const gem: ModuleTranslator = {
  names: ["gem"],
  becomes: "A `command` that installs or removes one gem.",
  translate(task) {
    const name = takeRequired(task, "name");
    const version = { raw: textIfSet(task.takeString("version"), (one) => sh` --version ${one}`) };
    const scope = {
      raw: conditional(orElse(task.takeBool("user_install"), true), "--user-install", "--no-user-install"),
    };
    const install = sh`gem install --norc --no-document ${scope} ${name}${version}`;
    return installOrRemove(
      task,
      name,
      install,
      sh`gem uninstall --norc --all --executable ${name}${version}`,
      sh`gem list --norc --installed --exact ${name}${version}`,
    );
  },
};

const snap: ModuleTranslator = {
  names: ["snap"],
  becomes: "`snap`, for one snap.",
  translate(task) {
    const name = task.take("name");
    const settings = {
      name: name?.type === "list" ? call("string", "one", name) : name,
      state: takePresence(task),
      channel: task.takeString("channel"),
      classic: task.takeBool("classic"),
    };
    return [{ kind: "snap", settings }];
  },
};

export const packageTranslators: readonly ModuleTranslator[] = [
  packageModule,
  debconf,
  dpkgSelections,
  pip,
  npm,
  gem,
  snap,
];
