/** @module Translates the modules that configure the kernel, the storage and other system-wide settings. */
import { call, type Expr, literal, literalValue, template } from "../expression/expr.ts";
import { conditional, equals, mapValue, not, or, orElse } from "../expression/logic.ts";
import { asList } from "../expression/parameter-types.ts";
import type { ModuleTask, ModuleTranslator, Settings } from "./module-translator.ts";
import {
  branch,
  hasSample,
  isSet,
  isTrue,
  listSamples,
  restrict,
  takeDefaults,
  takeNonEmpty,
  takeRequired,
  takeState,
} from "./parameters/choices.ts";
import { takePath } from "./parameters/file-attributes.ts";
import { conditionalCommand, escapeCommandLine, sh } from "./parameters/shell-words.ts";
import { quoteRegExp, replaceAll, textIfSet } from "./parameters/strings.ts";

/** Defines the translation of a module whose parameters only have to be renamed. */
const renaming = (name: string, kind: string, take: (task: ModuleTask) => Settings): ModuleTranslator => ({
  names: [name],
  becomes: `\`${kind}\``,
  translate: (task) => [{ kind, settings: take(task) }],
});

const renamed = [
  renaming("hostname", "hostname", (task) => {
    return { name: takeRequired(task, "name") };
  }),
  renaming("timezone", "timezone", (task) => {
    task.differ("zone-link");
    return { name: takeRequired(task, "name") };
  }),
  renaming("alternatives", "alternatives", (task) => {
    takeDefaults(task, { state: "selected" });
    task.differ("manual-selection");
    return {
      name: takeRequired(task, "name"),
      path: takePath(task, "path"),
      link: task.takeString("link"),
      priority: task.take("priority"),
    };
  }),
  renaming("dpkg_divert", "divert", (task) => {
    takeDefaults(task, { state: "present", holder: "LOCAL", force: false });
    return {
      path: takePath(task, "path"),
      to: task.takeString("divert"),
      rename: isTrue(task.takeBool("rename")),
    };
  }),
  renaming("filesystem", "filesystem", (task) => {
    takeDefaults(task, { state: "present", force: false });
    const options = task.takeString("opts");
    return {
      device: takePath(task, "dev", "device"),
      type: takeRequired(task, "fstype", "type"),
      label: task.takeString("label"),
      grow: task.takeBool("resizefs"),
      mkfs_options: options && mapValue(options, (one) => call("list", "regexall", "\\S+", one)),
    };
  }),
  renaming("selinux", "selinux", (task) => {
    takeDefaults(task, { policy: "targeted" });
    return { mode: takeRequired(task, "state") };
  }),
  renaming("seboolean", "selinux", (task) => {
    restrict(task, "persistent", isTrue(task.takeBool("persistent")), [true]);
    return { boolean: takeRequired(task, "name"), enabled: task.takeBool("state") };
  }),
  renaming("sefcontext", "selinux", (task) => {
    takeDefaults(task, { state: "present", ftype: "a", reload: true });
    task.differ("relabelled-files");
    return { files: takeRequired(task, "target", "path"), type: takeRequired(task, "setype") };
  }),
];

const seport: ModuleTranslator = {
  names: ["seport"],
  becomes: "`selinux` for each port or range.",
  translate(task) {
    takeDefaults(task, { state: "present", reload: true });
    const [protocol, type] = [takeRequired(task, "proto"), takeRequired(task, "setype")];
    const given = task.take("ports") ?? takeRequired(task, "ports");
    const known = literalValue(given);
    const ports =
      given.shape?.kind === "list"
        ? given.shape.items
        : typeof known === "string"
          ? known.split(",").map((one) => literal(one.trim()))
          : [given];
    const isSeveral = (port: Expr) =>
      port.type === "list" || listSamples(task, port).some(Array.isArray) || hasSample(task, port, /,/);
    if (ports.some(isSeveral))
      task.manual("The list of ports is computed. Write a selinux step with for_each.");
    return ports.map((port, at) => ({
      kind: "selinux",
      suffix: at === 0 ? undefined : String(at + 1),
      settings: { port: template(port, "/", protocol), type },
    }));
  },
};

const sysctl: ModuleTranslator = {
  names: ["sysctl"],
  becomes: "`sysctl` in the same file, or `line` for `state: absent`.",
  translate(task) {
    const name = takeRequired(task, "name", "key");
    const path = orElse(task.takeString("sysctl_file"), "/etc/sysctl.conf");
    const given = orElse(task.takeString("value", "val"), "");
    const [yes, no] = [/^(?:[Tt]rue|[Yy]es|on|y|t)$/, /^(?:[Ff]alse|[Nn]o|off|n|f)$/];
    const value =
      hasSample(task, given, yes) || hasSample(task, given, no)
        ? replaceAll(replaceAll(given, yes, "1"), no, "0")
        : given;
    const live = or(orElse(task.takeBool("reload"), true), isTrue(task.takeBool("sysctl_set")));
    const settings = {
      name,
      value,
      path,
      live: literalValue(live) === true ? undefined : live,
      ignore_missing: task.takeBool("ignoreerrors"),
    };
    const isPresent = equals(takeState(task), "present");
    return [
      ...branch(isPresent, () => {
        task.differ(
          "text-layout",
          "A new line has spaces around the equals sign. The other lines of the file are neither reformatted nor reloaded, and their duplicates stay.",
        );
        return [{ kind: "sysctl", settings, key: name, isOrdered: true }];
      }),
      ...branch(not(isPresent), () => [
        {
          kind: "line",
          suffix: "absent",
          key: name,
          settings: {
            path,
            regexp: template("^\\s*", quoteRegExp(name), "\\s*="),
            state: "absent",
            follow: true,
          },
        },
      ]),
    ];
  },
};

const localeGen: ModuleTranslator = {
  names: ["locale_gen"],
  becomes: "`locale`",
  translate(task) {
    takeDefaults(task, { state: "present" });
    const name = task.take("name") ?? takeRequired(task, "name");
    if (name.shape?.kind === "list")
      return name.shape.items.map((one, at) => ({
        kind: "locale",
        suffix: at === 0 ? undefined : String(at + 1),
        settings: { name: one },
      }));
    if (name.type === "list")
      task.manual("The list of locales is computed. Write a locale step with for_each.");
    return [{ kind: "locale", settings: { name } }];
  },
};

const modprobe: ModuleTranslator = {
  names: ["modprobe"],
  becomes: "A `command` that loads or unloads the module, and `file` steps for `persistent: present`.",
  translate(task) {
    const [name, parameters] = [takeRequired(task, "name"), takeNonEmpty(task, "params")];
    const isPresent = equals(takeState(task), "present");
    const persistent = orElse(task.takeString("persistent"), "disabled");
    restrict(task, "persistent", persistent, ["disabled", "present"]);
    // The dry run prints nothing if the module is loaded or built in.
    const isLoaded = sh`out=$(modprobe -n -v ${name}) && [ -z "$out" ]`;
    const load = template(
      sh`modprobe ${name}`,
      textIfSet(parameters, (one) => template(" ", escapeCommandLine(task, one))),
    );
    const isUnloaded = sh`! grep -q ${template("^", replaceAll(name, /-/, "_"), " ")} /proc/modules`;
    const persist = (suffix: string, directory: string, content: Expr) => ({
      kind: "file",
      suffix,
      settings: { path: template(directory, name, ".conf"), content },
    });
    return [
      conditionalCommand(
        conditional(isPresent, load, sh`modprobe -r ${name}`),
        conditional(isPresent, isLoaded, isUnloaded),
        name,
      ),
      ...branch(equals(persistent, "present"), () => {
        task.differ("text-layout", "The step manages whole files that are named after the module.");
        return [
          persist("boot", "/etc/modules-load.d/", template(name, "\n")),
          ...branch(isSet(parameters), () => [
            persist("options", "/etc/modprobe.d/", template("options ", name, " ", parameters!, "\n")),
          ]),
        ];
      }),
    ];
  },
};

const mount: ModuleTranslator = {
  names: ["mount"],
  becomes: "`mount` for `state: mounted`, and `line` in `/etc/fstab` for `present` and `absent_from_fstab`.",
  translate(task) {
    takeDefaults(task, { boot: true, fstab: "/etc/fstab", dump: "0", backup: false });
    const state = takeRequired(task, "state");
    restrict(task, "state", state, ["mounted", "present", "absent_from_fstab"]);
    const path = takePath(task, "path", "name");
    const [source, type, options, pass] = ["src", "fstype", "opts", "passno"].map((name) =>
      task.takeString(name),
    );
    const entry = { path: "/etc/fstab", regexp: template("^\\s*[^#\\s]\\S*\\s+", quoteRegExp(path), "\\s") };
    const line = template(
      orElse(source, ""),
      " ",
      path,
      " ",
      orElse(type, ""),
      " ",
      orElse(options, "defaults"),
      " 0 ",
      orElse(pass, "0"),
    );
    return [
      ...branch(equals(state, "mounted"), () => [
        { kind: "mount", settings: { path, source, type, options: options && asList(options), pass } },
      ]),
      ...branch(equals(state, "present"), () => [
        { kind: "line", suffix: "fstab", key: path, isOrdered: true, settings: { ...entry, line } },
      ]),
      ...branch(equals(state, "absent_from_fstab"), () => [
        { kind: "line", suffix: "absent", key: path, settings: { ...entry, state: "absent" } },
      ]),
    ];
  },
};

const gitConfig: ModuleTranslator = {
  names: ["git_config"],
  becomes: "A `command` that sets the value if it differs.",
  translate(task) {
    takeDefaults(task, { state: "present", add_mode: "replace-all" });
    const [name, value, scope] = [
      takeRequired(task, "name"),
      takeRequired(task, "value"),
      orElse(task.takeString("scope"), "system"),
    ];
    restrict(task, "scope", scope, ["system", "global", "local"]);
    const config = { raw: sh`git config ${template("--", scope)}` };
    const unless = sh`[ "$(${config} --get-all ${name})" = ${value} ]`;
    return [
      {
        ...conditionalCommand(sh`${config} --replace-all ${name} ${value}`, unless, name, {
          cwd: task.takeString("repo"),
        }),
        isOrdered: true,
      },
    ];
  },
};

export const systemTranslators: readonly ModuleTranslator[] = [
  ...renamed,
  seport,
  sysctl,
  localeGen,
  modprobe,
  mount,
  gitConfig,
];
