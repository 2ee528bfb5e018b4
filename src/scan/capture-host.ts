/** @module Converts the survey of one host to steps. */
import { posix } from "node:path";
import {
  getCronProgram,
  groupKeys,
  isOrphaned,
  listFindings,
  type Survey,
  type SurveyedUser,
  select,
  selectUnits,
} from "../survey/index.ts";
import { formatMode } from "../values/file-mode.ts";
import type { SecretLocator } from "../values/secrets/locate-secrets.ts";
import { compareText } from "../values/set-order.ts";
import { UniqueNames } from "../values/unique-names.ts";
import { ServiceIndex } from "./assign-service.ts";
import { type Capture, type CapturedStep, isLiteral, type Omission, type Result } from "./capture.ts";
import { captureFile, isCloudInitRule, unreadReason } from "./capture-file.ts";
import { captureFirewall } from "./capture-firewall.ts";
import { captureAlternative, capturePackages } from "./capture-packages.ts";
import { describePath, toIdentifier } from "./names.ts";

/** Returns the steps that reproduce a host, and the objects that they leave out. */
export function captureHost(host: string, survey: Survey, locator: SecretLocator): Capture {
  const services = new ServiceIndex(survey);
  const files = captureFiles(survey, services, locator);
  const results = [
    ...captureAccounts(survey, locator),
    ...captureKeys(survey),
    ...capturePackages(survey),
    ...withUnitStates(files, survey, services),
    ...captureMounts(survey),
    ...captureCronJobs(survey),
    ...captureFirewall(select(survey, "firewall")),
    ...omitOrphans(survey),
    ...captureDirectories(survey),
    ...omitSurroundings(survey),
    ...select(survey, "unread").map(({ path }) => ({ subject: path, reason: unreadReason })),
  ];
  const checked = results.map((result) => ("kind" in result ? omitIfSecret(result, locator) : result));
  return {
    host,
    steps: checked.filter((result) => "kind" in result),
    omissions: checked.filter((result) => "reason" in result),
  };
}

/** A step for the remains of a removed account or unit would fail, or create the account again. */
const omitOrphans = (survey: Survey): readonly Omission[] =>
  listFindings({ ...survey, objects: survey.objects.filter(isOrphaned) }).map(({ category, name }) => ({
    subject: `${category} ${name}`,
    reason: "These objects belong to a unit that no longer exists, or to a user who has no local account.",
  }));

const omitSurroundings = ({ outsideFiles, databases }: Survey): readonly Omission[] => [
  ...outsideFiles.map((subject) => ({
    subject,
    reason:
      "The configuration names these files outside the surveyed paths. On a new host, a service or job that needs one fails without it. To capture a script or settings, scan again with `-include-path` and its path or directory.",
  })),
  ...databases.map((subject) => ({
    subject,
    reason:
      "The database servers store these objects with their data. Copy the databases, users and grants with `pg_dumpall` or `mysqldump --all-databases`, and repeat each setting with `ALTER SYSTEM`.",
  })),
];

/** Settings such as a cron command have no write-only form, so a variable would put the secret into the state. */
function omitIfSecret(step: CapturedStep, locator: SecretLocator): Result {
  // The lines of an edit were searched with their file, in which stock lines are public.
  const settings = step.kind === "line" ? [step.settings.path] : Object.values(step.settings);
  const strings = settings.flatMap((setting) => (setting !== undefined && isLiteral(setting) ? setting : []));
  if (strings.every((text) => locator.locate(String(text)).length === 0)) return step;
  const { path, crontab, schedule, user, name } = step.settings;
  return {
    subject: [step.kind, path ?? crontab ?? user ?? name, schedule].filter(Boolean).join(" "),
    reason:
      "These objects seem to contain a secret in a setting that the state would store. Move the secret to a file, and add the step by hand.",
  };
}

function captureFiles(survey: Survey, services: ServiceIndex, locator: SecretLocator): readonly Result[] {
  const results = select(survey, "file")
    .sort((a, b) => compareText(a.path, b.path))
    .flatMap((file): readonly Result[] => {
      if (file.alternative !== undefined) return [];
      const steps = captureFile(file, locator);
      if ("reason" in steps) return [steps];
      return steps.map((step) => ({
        id: file.path,
        name: describePath(file.path),
        ...services.assign(file),
        ...step,
      }));
    });
  const missing = [...survey.outsideFiles, ...results.flatMap((one) => ("reason" in one ? one.subject : []))];
  const alternatives = select(survey, "file").flatMap((file) =>
    file.alternative === undefined ? [] : captureAlternative(file, missing),
  );
  return withTimezone([...results, ...alternatives], survey);
}

/** Replaces the steps for the two files that a `timezone` step writes, if both name the same zone. */
function withTimezone(results: readonly Result[], survey: Survey): readonly Result[] {
  const paths = ["/etc/localtime", "/etc/timezone"];
  const [link, file] = paths.map((path) => select(survey, "file").find((one) => one.path === path));
  const name = /\/usr\/share\/zoneinfo\/(.+)/.exec(link?.target ?? "")?.[1];
  if (name === undefined || String(file?.content) !== `${name}\n`) return results;
  return [
    { kind: "timezone", id: "", name: "timezone", section: { phase: "system" }, settings: { name } },
    ...results.filter((one) => !("kind" in one && paths.includes(String(one.settings.path)))),
  ];
}

/** Adds the state of each unit to the step that writes the unit, or else to a step of its own. */
function withUnitStates(files: readonly Result[], survey: Survey, services: ServiceIndex): readonly Result[] {
  const results = [...files];
  for (const { name, status, isRunning } of selectUnits(survey)) {
    // A unit that is enabled but stopped may have finished its work, so its state is left open.
    const running = isRunning === (status === "enabled") ? isRunning : undefined;
    const state = status === "masked" ? { masked: true } : { enabled: status === "enabled", running };
    const index = results.findIndex(
      (one) => "kind" in one && one.kind === "systemd_unit" && one.id === `/etc/systemd/system/${name}`,
    );
    const file = results[index] as CapturedStep | undefined;
    if (file !== undefined && status !== "masked")
      results[index] = { ...file, settings: { ...file.settings, ...state } };
    else {
      const settings = { name: name.replace(/\.service$/, ""), ...state };
      const own = services.getUnitSection(name);
      const hasFiles = files.some((one) => "kind" in one && one.section.service === own.service);
      // An enabled unit may depend on the files of any other section.
      const section = hasFiles ? own : ({ phase: status === "enabled" ? "enabled" : "disabled" } as const);
      results.push({
        kind: "service",
        id: name,
        name: `${name} ${status}`,
        section,
        settings,
      });
    }
  }
  return results;
}

/** A user can create any number of directories, and the scan plans a step for each. */
const maximumUserDirectories = 200;

/** Returns the `directory` steps. Each sets the mode, owner and group, because a package or a `user` step may set others. */
function captureDirectories(survey: Survey): readonly Result[] {
  const [users, keys] = [select(survey, "user"), select(survey, "key")];
  const counts = new Map<string, number>();
  // The shortest paths come first, so that a parent is captured before its children.
  const directories = survey.directories.toSorted((a, b) => a.path.length - b.path.length);
  return directories.flatMap(({ path, mode, owner, group }): Result | [] => {
    const count = owner === "root" ? 0 : (counts.get(owner) ?? 0) + 1;
    counts.set(owner, count);
    if (count > maximumUserDirectories)
      return {
        subject: path,
        reason: `Only ${maximumUserDirectories} directories of each user are captured. Copy these with the user's data.`,
      };
    const user = users.find(({ home }) => home === path);
    if (user?.hasHome && !user.isSystem && mode === 0o755 && group === user.group) return [];
    return {
      kind: "directory",
      id: path,
      name: `${describePath(path)} directory`,
      // A key step needs the home directory.
      section: { phase: keys.some(({ file }) => file.startsWith(`${path}/`)) ? "access" : "directories" },
      settings: { path, mode: formatMode(mode), owner, group },
    };
  });
}

function captureAccounts(survey: Survey, locator: SecretLocator): readonly Result[] {
  const [groups, users] = [select(survey, "group"), select(survey, "user")];
  const [memberships, passwords] = [select(survey, "membership"), select(survey, "password")];
  // Packages take system IDs in the order of their installation, so such an ID may be in use on another host.
  const results: Result[] = groups.map(({ name, gid, isSystem }) => ({
    kind: "group",
    id: name,
    name: `group ${name}`,
    section: { phase: "accounts" },
    settings: { name, gid: isSystem ? undefined : gid, system: isSystem || undefined },
  }));
  for (const name of new Set([
    ...users.map((one) => one.name),
    ...[...memberships, ...passwords].map((one) => one.user),
  ])) {
    const user = users.find((one) => one.name === name);
    const created = user?.status === "new" ? user : undefined;
    const omit = (reason: string) => results.push({ subject: name, reason });
    if (created?.uid === 0) {
      omit("These accounts share UID 0 with root. Check whether they should exist.");
      continue;
    }
    const hash = passwords.find((one) => one.user === name)?.hash;
    if (hash === "") omit("These accounts have an empty password. The steps do not reproduce that.");
    const hidesComment = locator.locate(created?.comment ?? "").length > 0;
    if (hidesComment) omit("The comments of these accounts seem to contain a secret.");
    const memberOf = memberships
      .filter((one) => one.user === name)
      .map(({ group }) => group)
      .sort();
    const hasGroupStep = groups.some((one) => one.name === name);
    const needsPackages =
      !/\/(?:sh|bash|nologin|false)$/.test(created?.shell ?? "") ||
      [created?.group, ...memberOf].some(
        (group) => group !== name && !groups.some((one) => one.name === group),
      );
    const secret = hash
      ? {
          name: `${name} password hash`,
          value: hash,
          path: "/etc/shadow",
          place: "the second field of the user's line",
        }
      : undefined;
    results.push({
      kind: "user",
      id: name,
      name: `user ${name}`,
      section: { phase: needsPackages ? "access" : "accounts" },
      settings: {
        name,
        ...(created && captureNewUserSettings(created, hasGroupStep, hidesComment)),
        shell: user?.shell || undefined,
        ...(memberOf.length > 0 && { groups: memberOf, append: true }),
        password_hash: secret && { secret },
      },
    });
  }
  return results;
}

/** Returns the settings that only a new account needs. A setting that has its default value is undefined. */
function captureNewUserSettings(user: SurveyedUser, hasGroupStep: boolean, hidesComment: boolean) {
  return {
    uid: user.isSystem ? undefined : user.uid,
    system: user.isSystem || undefined,
    group: user.group === user.name && !hasGroupStep ? undefined : user.group,
    comment: (!hidesComment && user.comment) || undefined,
    home: user.home === posix.join("/home", user.name) ? undefined : user.home,
    // A `directory` step creates the home of a system account, without the files from /etc/skel.
    create_home: user.hasHome || user.isSystem ? undefined : false,
    expires: user.expires,
  };
}

/**
 * Returns a test for the keys that cloud-init has installed. With `disable_root`, root has a copy of each with a command that
 * names the default user. Of any other user with a sudo rule from cloud-init, all keys count.
 */
function findCloudInitKeys(survey: Survey): (user: string, key: string) => boolean {
  const rules = select(survey, "file").filter(({ path }) => isCloudInitRule(path));
  const users = new Set(rules.flatMap(({ content }) => String(content ?? "").match(/^[^#\s]+/gm) ?? []));
  const marked = new Set<string>();
  for (const { user, key, options } of select(survey, "key")) {
    const name = /Please login as the user \\"([^\\]+)/.exec(options)?.[1];
    if (name === undefined) continue;
    users.delete(name);
    for (const owner of [user, name]) marked.add(`${owner} ${key.split(" ")[1]}`);
  }
  return (user, key) => users.has(user) || marked.has(`${user} ${key.split(" ")[1]}`);
}

function captureKeys(survey: Survey): readonly Result[] {
  const isFromCloudInit = findCloudInitKeys(survey);
  return [...groupKeys(survey)].map(([id, same]): Result => {
    const { user, file, path, key, options } = same[0]!;
    const comment = key.split(/\s+/).slice(2).join(" ");
    if (same.some((one) => one.options !== options))
      return {
        subject: `${file}: ${comment || key}`,
        reason:
          "These keys are authorized more than once with different options, but a step manages one line per key. Add a file step for the whole file.",
      };
    return {
      kind: "authorized_key",
      id,
      name: `key ${user} ${comment}`,
      section: { phase: "access" },
      settings: {
        user,
        path,
        key,
        options: options || undefined,
        on_remove: isFromCloudInit(user, key) ? "keep" : undefined,
      },
    };
  });
}

const captureMounts = (survey: Survey): readonly CapturedStep[] =>
  select(survey, "mount").map(({ path, source, fileSystem, options, pass, isMounted }) => ({
    kind: "mount",
    id: path,
    name: `mount ${describePath(path)}`,
    section: { phase: "mounts" },
    settings: {
      path,
      source,
      type: fileSystem,
      options,
      pass: pass || undefined,
      // The source may be unavailable, so the step only writes the entry.
      live: isMounted === false ? false : undefined,
    },
  }));

function captureCronJobs(survey: Survey): readonly Result[] {
  const jobs = select(survey, "cron");
  const names = new UniqueNames();
  const variables = select(survey, "cron variable").map(({ user, name }) => `${user}: ${name}`);
  const steps = jobs.map(({ user, comment, schedule, command: line }): CapturedStep => {
    const [, ownName, command = line] = /^: conn3x ([\w-]+); (.*)/s.exec(line) ?? [];
    const marker = /^#Ansible: .*\S$/.test(comment ?? "") ? comment : undefined;
    const word = getCronProgram(command);
    const program = posix.basename(/^[\w./-]*/.exec(word)![0]);
    const name = names.take(
      ownName ?? toIdentifier(marker?.slice("#Ansible:".length) ?? `${user} ${program}`),
    );
    const settings = { name, crontab: user, marker, schedule, command };
    return {
      kind: "cron",
      id: `${user} ${name}`,
      name: `cron ${name}`,
      section: { phase: "cron" },
      settings,
    };
  });
  const reason =
    "A cron step cannot set these variables in a user's crontab. To keep them, move the jobs to /etc/cron.d: replace `crontab` with `user` in each step, set `environment`, and delete the old lines from the crontab.";
  return [...steps, ...[...new Set(variables)].map((subject) => ({ subject, reason }))];
}
