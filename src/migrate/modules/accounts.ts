/** @module Translates the modules that manage accounts and their access. */
import { call, type Expr, hcl, index, list, literal, literalValue, template } from "../expression/expr.ts";
import { and, conditional, equals, mapValue, not, or, orElse } from "../expression/logic.ts";
import { asList } from "../expression/parameter-types.ts";
import type { ModuleTask, ModuleTranslator, Settings, StepDraft } from "./module-translator.ts";
import {
  branch,
  forbid,
  hasSample,
  isPossible,
  isSet,
  isTrue,
  onlyIf,
  restrict,
  takeDefaults,
  takeNonEmpty,
  takePresence,
  takeRequired,
} from "./parameters/choices.ts";
import { takePath } from "./parameters/file-attributes.ts";
import { conditionalCommand, sh } from "./parameters/shell-words.ts";
import {
  editOutline,
  joinList,
  matches,
  matchParts,
  outline,
  replaceAll,
  textIfSet,
} from "./parameters/strings.ts";

/** Takes the password. Ansible writes a leading `!` to the shadow file as it is, which locks the password. */
function takePassword(task: ModuleTask): Settings {
  const [password, locked] = [task.takeString("password"), task.takeBool("password_lock")];
  if (password === undefined || !(password.source.includes('"!') || hasSample(task, password, /^!/)))
    return { password_hash: password, locked };
  const hash = mapValue(password, (one) => onlyIf(not(matches(one, /^!+$/)), replaceAll(one, /^!/, "")));
  return {
    password_hash: hash,
    locked: orElse(
      locked,
      mapValue(password, (one) => matches(one, /^!/)),
    ),
  };
}

/** Takes `update_password`, and returns whether a password is only set for a new account. */
export function setsPasswordOnce(task: ModuleTask): boolean {
  const update = task.takeString("update_password");
  const isOnce = hasSample(task, update, /^on_create$/);
  restrict(task, "update_password", isOnce ? orElse(update, "always") : update, [
    isOnce ? "on_create" : "always",
  ]);
  return isOnce;
}

/** Converts seconds since 1970 to a date. A negative number means that the account never expires. */
const convertExpiry = (seconds: Expr): Expr =>
  mapValue(seconds, (one) => {
    const known = Number(literalValue(one));
    if (Number.isFinite(known) && Math.abs(known) < 1e11)
      return literal(known < 0 ? "never" : new Date(known * 1000).toISOString().slice(0, 10));
    return hcl(
      "string",
    )`${one} < 0 ? "never" : substr(timeadd("1970-01-01T00:00:00Z", ${template(one, "s")}), 0, 10)`;
  });

function sshKeySteps(task: ModuleTask, name: Expr, isPresent: Expr): readonly StepDraft[] {
  const type = orElse(task.takeString("ssh_key_type"), "rsa");
  const file = orElse(task.takeString("ssh_key_file"), template(".ssh/id_", type));
  const bits = { raw: textIfSet(task.takeString("ssh_key_bits"), (one) => sh` -b ${one}`) };
  const given = task.takeString("ssh_key_comment");
  const comment = {
    raw: orElse(given && mapValue(given, (one) => sh`${one}`), '"ansible-generated on $(uname -n)"'),
  };
  const run = sh`mkdir -p -m 700 "$(dirname ${file})" && ssh-keygen -q -t ${type}${bits} -C ${comment} -N '' -f ${file}`;
  return branch(and(isPresent, isTrue(task.takeBool("generate_ssh_key"))), () => [
    { ...conditionalCommand(run, sh`test -e ${file}`, name, { user: name }), suffix: "ssh_key" },
  ]);
}

const user: ModuleTranslator = {
  names: ["user"],
  becomes: "`user`, and a `command` for `generate_ssh_key`.",
  translate(task) {
    takeDefaults(task, { non_unique: false, local: false });
    const [name, state, system] = [
      takeRequired(task, "name", "user"),
      takePresence(task),
      task.takeBool("system"),
    ];
    const isPresent = not(equals(orElse(state, "present"), "absent"));
    const canForce = or(not(isPresent), isTrue(task.takeBool("generate_ssh_key")));
    forbid(
      task,
      and(isTrue(task.takeBool("force")), canForce),
      "With force, Ansible removes an account that is in use, or overwrites its SSH key. The steps do neither.",
    );
    const password = takePassword(task);
    const hash = password.password_hash as Expr | undefined;
    if (isPossible(and(isPresent, not(isSet(hash))))) task.differ("no-password");
    const [createHome, expires, groups] = [
      task.takeBool("create_home", "createhome"),
      task.take("expires"),
      task.takeList("groups"),
    ];
    const settings = {
      name,
      state,
      uid: task.take("uid"),
      group: task.takeString("group"),
      groups: groups && mapValue(groups, (names) => trimElements(task, names)),
      append: task.takeBool("append"),
      comment: task.takeString("comment"),
      home: task.takeString("home"),
      shell: task.takeString("shell"),
      ...password,
      expires: expires && convertExpiry(expires),
      password_min_days: task.take("password_expire_min"),
      password_max_days: task.take("password_expire_max"),
      password_warn_days: task.take("password_expire_warn"),
      password_inactive_days: task.take("password_expire_account_disable"),
      system,
      // Unlike Conn3x, Ansible also creates the home directory of a system account.
      create_home: isPossible(isTrue(system)) ? orElse(createHome, true) : createHome,
      move_home: task.takeBool("move_home"),
      remove_home: task.takeBool("remove"),
    };
    const result = (step: Expr) => ({ name, uid: index(step, "uid"), home: index(step, "home") });
    // The host assigns IDs in the order in which the accounts are created.
    const isOrdered = isPossible(and(isPresent, not(isSet(settings.uid))));
    const keySteps = sshKeySteps(task, name, isPresent);
    if (!setsPasswordOnce(task) || !isPossible(isSet(hash)))
      return [{ kind: "user", isOrdered, settings, result }, ...keySteps];
    // The password is part of a step that applies only while the account is missing.
    const isMissing = (read: Expr) => hcl("bool")`try(length(${index(read, "entries")}), 1) == 0`;
    const lasting = { ...settings, password_hash: undefined, locked: task.takeBool("password_lock") };
    return [
      {
        kind: "getent",
        isOrdered,
        suffix: "existing",
        key: name,
        settings: { database: "passwd", key: name },
      },
      { kind: "user", isOrdered, suffix: "initial", settings, whenRead: isMissing },
      { kind: "user", isOrdered, settings: lasting, result },
      ...keySteps,
    ];
  },
};

function trimElements(task: ModuleTask, names: Expr): Expr {
  if (names.shape?.kind === "list")
    return list(names.shape.items.map((name) => editOutline(name, (text) => text.trim())));
  return hasSample(task, names, /\s/) ? hcl("list")`[for name in ${names} : trimspace(name)]` : names;
}

const group: ModuleTranslator = {
  names: ["group"],
  becomes: "`group`",
  translate(task) {
    takeDefaults(task, { non_unique: false, local: false, force: false });
    const settings = {
      name: takeRequired(task, "name"),
      state: takePresence(task),
      gid: task.take("gid"),
      system: task.takeBool("system"),
    };
    return [
      {
        kind: "group",
        isOrdered: literalValue(settings.state) !== "absent" && isPossible(not(isSet(settings.gid))),
        settings,
        result: (step) => ({ name: settings.name, gid: index(step, "gid") }),
      },
    ];
  },
};

const authorizedKey: ModuleTranslator = {
  names: ["authorized_key"],
  becomes: "`authorized_key`. Keys from a URL are manual.",
  translate(task) {
    takeDefaults(task, { comment: null, follow: false });
    const [owner, key, options] = [
      takeRequired(task, "user"),
      takeRequired(task, "key"),
      task.takeString("key_options"),
    ];
    if (/^(?:https?|file):/.test(outline(key)) || hasSample(task, key, /^(?:https?|file):/))
      task.manual("Keys are not downloaded. Put the keys in the configuration.");
    const settings = {
      user: owner,
      key,
      options,
      replace_existing_options: options && onlyIf(isSet(options), true),
      exclusive: task.takeBool("exclusive"),
      path: task.takeString("path"),
      state: takePresence(task),
    };
    const digest = hcl("string")`substr(sha256(${key}), 0, 8)`;
    const draft = { kind: "authorized_key", settings, key: template(owner, ":", digest), isOrdered: true };
    const { path, state } = settings;
    const isWritten = and(isSet(path), not(equals(orElse(state, "present"), "absent")));
    // For a file in another place, the step does not set the owner and the modes as Ansible does.
    const directory = branch(and(isWritten, orElse(task.takeBool("manage_dir"), true)), () => [
      {
        kind: "directory",
        suffix: "directory",
        isOrdered: true,
        settings: { path: call("string", "dirname", path!), owner, mode: "0700" },
      },
    ]);
    const permissions = branch(isWritten, () => {
      task.differ("key-file-group");
      return [
        {
          kind: "permissions",
          suffix: "permissions",
          isOrdered: true,
          settings: { path, owner, mode: "0600" },
        },
      ];
    });
    return [...directory, draft, ...permissions];
  },
};

const knownHosts: ModuleTranslator = {
  names: ["known_hosts"],
  becomes: "`known_host`",
  translate(task) {
    task.differ("other-host-keys");
    const path = task.takeString("path");
    const home = path && matchParts(path, /^~([^/]*)\/\.ssh\/known_hosts$/)?.[0];
    const file =
      path && !home ? { path } : { user: home && literalValue(home) !== "" ? home : task.findUser() };
    const settings = {
      name: takeRequired(task, "name", "host"),
      key: task.takeString("key"),
      hash: task.takeBool("hash_host"),
      ...file,
      state: takePresence(task),
    };
    return [{ kind: "known_host", settings, key: settings.name, isOrdered: true }];
  },
};

const sudoers: ModuleTranslator = {
  names: ["sudoers"],
  becomes: "`sudoers` with the same content.",
  translate(task) {
    takeDefaults(task, { sudoers_path: "/etc/sudoers.d", defaults: null });
    restrict(task, "validation", task.takeString("validation"), ["detect", "required"]);
    const [member, team, commands] = [
      task.takeString("user"),
      task.takeString("group"),
      task.takeList("commands"),
    ];
    const tag = (name: string, word: string, fallback = false) =>
      conditional(orElse(task.takeBool(name), fallback), word, "");
    const content = template(
      orElse(
        member,
        textIfSet(team, (one) => template("%", one)),
      ),
      " ",
      orElse(task.takeString("host"), "ALL"),
      "=",
      textIfSet(task.takeString("runas"), (one) => template("(", one, ")")),
      tag("noexec", "NOEXEC:"),
      tag("nopassword", "NOPASSWD:", true),
      tag("setenv", "SETENV:"),
      " ",
      textIfSet(commands, (all) => joinList(", ", all)),
      "\n",
    );
    const state = takePresence(task);
    const isPresent = not(equals(orElse(state, "present"), "absent"));
    return [
      {
        kind: "sudoers",
        settings: { name: takeRequired(task, "name"), content: onlyIf(isPresent, content), state },
      },
    ];
  },
};

const acl: ModuleTranslator = {
  names: ["acl"],
  becomes: "`acl`",
  translate(task) {
    takeDefaults(task, { follow: true, use_nfsv4_acls: false, recalculate_mask: "default" });
    const state = takeRequired(task, "state");
    const prefix = conditional(isTrue(task.takeBool("default")), "default:", "");
    const entry = template(
      prefix,
      takeRequired(task, "etype"),
      textIfSet(takeNonEmpty(task, "entity"), (one) => template(":", one)),
    );
    const permissions = task.takeString("permissions");
    const path = takePath(task, "path", "name");
    const settings = {
      path,
      entry,
      permissions,
      recurse: task.takeBool("recursive", "recurse"),
      state: literalValue(state) === "present" ? undefined : state,
    };
    return [{ kind: "acl", settings, key: template(path, " ", entry) }];
  },
};

const capabilities: ModuleTranslator = {
  names: ["capabilities"],
  becomes: "`capabilities`",
  translate(task) {
    takeDefaults(task, { state: "present" });
    const [name, flags] =
      matchParts(takeRequired(task, "capability", "cap"), /^([^+=]+)[+=]([eip]+)$/) ??
      task.manual("The capability must have the form NAME+FLAGS. Write the step by hand.");
    task.differ("complete-list", "Other capabilities of the file are removed.");
    return [
      {
        kind: "capabilities",
        settings: { path: takePath(task, "path", "key"), capabilities: asList(name!), flags },
      },
    ];
  },
};

export const accountTranslators: readonly ModuleTranslator[] = [
  user,
  group,
  authorizedKey,
  knownHosts,
  sudoers,
  acl,
  capabilities,
];
