/** @module Lists the entries of the files that hold one object per line: authorized keys, crontabs, fstab and the diversions. */
import { hash } from "node:crypto";
import { posix } from "node:path";
import { parseFstab } from "../../resources/framework/index.ts";
import { isBlankOrComment, parseKeyLine } from "../../resources/index.ts";
import type { SystemFacts } from "../read/system-query.ts";
import type {
  SurveyedCronJob,
  SurveyedCronVariable,
  SurveyedDiversion,
  SurveyedKey,
  SurveyedMount,
} from "../survey.ts";

interface KeyFile {
  readonly user: string;
  readonly file: string;
  readonly isDefault: boolean;
}

/** Returns the files in which sshd looks for the keys of each local user (`AuthorizedKeysFile` in sshd_config(5)). */
export function listKeyFiles(
  accounts: SystemFacts["accounts"],
  configured: readonly string[],
): readonly KeyFile[] {
  return [...accounts.users.values()].flatMap(({ name, uid, home }) => {
    const tokens: Readonly<Record<string, string>> = { "%h": home, "%u": name, "%U": String(uid), "%%": "%" };
    const files = [".ssh/authorized_keys", ".ssh/authorized_keys2", ...configured].map((pattern) =>
      posix.resolve(
        "/",
        home,
        pattern.replace(/%./g, (token) => tokens[token] ?? token),
      ),
    );
    return [...new Set(files)].map((file, index) => ({ user: name, file, isDefault: index === 0 }));
  });
}

/** Returns the keys in a file from {@link listKeyFiles}. An invalid line makes the file unread, as sshd might accept it. */
export function listKeys({ user, file, isDefault }: KeyFile, content: Buffer = Buffer.alloc(0)) {
  const lines = content.toString().split("\n");
  const invalid = lines.filter((line) => !isBlankOrComment(line) && parseKeyLine(line) === undefined);
  const keys = lines
    .flatMap((line) => parseKeyLine(line) ?? [])
    .map(
      ({ before, key, comment }): SurveyedKey => ({
        type: "key",
        user,
        file,
        path: isDefault ? undefined : file,
        key: `${key} ${comment}`.trimEnd(),
        options: before.join(" "),
      }),
    );
  const version = hash("sha256", invalid.join("\n"));
  return invalid.length === 0 ? keys : [...keys, { type: "unread", path: file, version } as const];
}

/** Returns the user whose crontab is at a path, or undefined for any other path. */
export const getCrontabUser = (path: string): string | undefined =>
  /^\/(?:var\/spool\/cron(?:\/crontabs|\/tabs)?|etc\/crontabs)\/([^/]+)$/.exec(path)?.[1];

type CronEntry = SurveyedCronJob | SurveyedCronVariable;

/** Returns the jobs and variables of a user's crontab. The name of a variable may be quoted (crontab(5)). */
export function listCronEntries(user: string, content: Buffer): readonly CronEntry[] {
  const lines = content.toString().split("\n");
  return lines.flatMap((line, index): CronEntry | [] => {
    const [, name, value = ""] = /^\s*("[^"]*"|'[^']*'|[^\s#=][^\s=]*)\s*=(.*)/s.exec(line) ?? [];
    if (name !== undefined) return { type: "cron variable", user, name, value };
    const [, schedule, command = ""] = /^\s*(@\w+|[\d*-]\S*(?:\s+\S+){4})\s+(.*)/s.exec(line) ?? [];
    const comment = lines[index - 1]?.startsWith("#") ? lines[index - 1] : undefined;
    // Alpine runs its periodic jobs from the crontab of root.
    return schedule === undefined || /^run-parts \/etc\/periodic\/\w+$/.test(command)
      ? []
      : { type: "cron", user, comment, schedule: schedule.replace(/\s+/g, " "), command };
  });
}

/** Returns the entries of fstab, except for those that an installer writes. */
export function listMounts({ sections }: SystemFacts): readonly SurveyedMount[] {
  const mounted = new Set(parseFstab(sections.get("/proc/mounts") ?? "").map(({ path }) => path));
  return parseFstab(sections.get("/etc/fstab") ?? "")
    .filter(
      ({ path, type, options }) =>
        type !== "swap" &&
        !/^\/(?:$|boot\b|efi$|media\/(?:cdrom|usb|floppy))/.test(path) &&
        !(/^\/(?:proc|sys|dev)(?:\/|$)/.test(path) && options.every((one) => one === "defaults")),
    )
    .map(({ path, source, type, options, pass }) => ({
      type: "mount",
      path,
      source,
      fileSystem: type,
      options,
      pass,
      isMounted: mounted.has(path),
    }));
}

/** Returns the local diversions. dpkg stores each diversion as three lines, of which the last is its package or a colon. */
export const listDiversions = ({ sections }: SystemFacts): readonly SurveyedDiversion[] =>
  sections
    .lines("/var/lib/dpkg/diversions")
    .flatMap((line, index, lines) =>
      line === ":" ? { type: "diversion", path: lines[index - 2]!, to: lines[index - 1]! } : [],
    );
