/** @module Finds the accounts, memberships and passwords that no package has created. */
import { findGroupById, type User } from "../../resources/framework/accounts/account-database.ts";
import { parsePathEntries } from "../read/path-entry.ts";
import type { SystemFacts } from "../read/system-query.ts";
import type { HostObject, SurveyedPassword, SurveyedUser } from "../survey.ts";

/** The groups whose members can become root, or read the password hashes. */
export const privilegedGroups = [
  "root",
  "sudo",
  "wheel",
  "admin",
  "shadow",
  "disk",
  "docker",
  "lxd",
  "incus-admin",
  "libvirt",
];

const nobody = 65534;
const noLoginShell = /\/(?:nologin|false|sync|shutdown|halt)$/;

/** Returns the users, groups, memberships and passwords in which a host differs from a fresh installation. */
export function compareAccounts({ accounts, sections, packageManager }: SystemFacts): readonly HostObject[] {
  const packaged = new Set(sections.lines("packaged-accounts"));
  const readMinimum = (name: string) =>
    Number(
      new RegExp(String.raw`^${name}\s+(\d+)`, "m").exec(sections.get("/etc/login.defs") ?? "")?.[1] ?? 1000,
    );
  const [uidMin, gidMin] = [readMinimum("UID_MIN"), readMinimum("GID_MIN")];
  // The IDs below 100 are allocated by the distribution (Debian Policy 9.2.2).
  const isBase = (name: string, id: number) =>
    id === 0 ? name === "root" : id < 100 || id === nobody || name === "nogroup";
  const isStock = (name: string, id: number, minimum: number) =>
    isBase(name, id) || (id > 0 && id < minimum && packaged.has(name));
  const getStatus = ({ name, uid, gid, shell }: User): SurveyedUser["status"] | undefined => {
    if (!isStock(name, uid, uidMin)) return "new";
    if (name === "root") return /\/(?:ba|a)?sh$/.test(shell) ? undefined : "changed";
    // The base accounts have no shell, whereas some packages create an account with one, as PostgreSQL does.
    return !noLoginShell.test(shell) &&
      (gid === 0 || (isBase(name, uid) && !(uid > 20 && name === "postgres")))
      ? "changed"
      : undefined;
  };
  const owners = new Map(parsePathEntries(sections.get("homes")).map(({ path, uid }) => [path, uid]));
  const expiryDates = listExpiryDates(sections);
  const users = [...accounts.users.values()].flatMap((user): readonly HostObject[] => {
    const { name, uid, gid, comment, home, shell } = user;
    const [status, group] = [getStatus(user), findGroupById(accounts, gid)?.name ?? String(gid)];
    return status
      ? [
          {
            type: "user",
            name,
            status,
            uid,
            group,
            comment,
            home,
            hasHome: owners.get(home) === uid,
            expires: expiryDates.get(name),
            shell,
            isSystem: uid < uidMin,
          },
        ]
      : [];
  });
  const groups = [...accounts.groups.values()].flatMap(({ name, gid }): readonly HostObject[] =>
    isStock(name, gid, gidMin) || accounts.users.get(name)?.gid === gid
      ? []
      : [{ type: "group", name, gid, isSystem: gid < gidMin }],
  );
  const memberships = [...accounts.groups.values()].flatMap(({ name: group, gid, members }) =>
    members.flatMap((user): readonly HostObject[] => {
      const uid = accounts.users.get(user)?.uid;
      const isByPackage =
        uid !== undefined &&
        // Only Alpine puts its base accounts into groups.
        (packageManager === "apk" || !isBase(user, uid)) &&
        isStock(user, uid, uidMin) &&
        isStock(group, gid, gidMin) &&
        !privilegedGroups.includes(group);
      return isByPackage || user === "root"
        ? []
        : [{ type: "membership", user, group, isOrphaned: uid === undefined }];
    }),
  );
  return [...users, ...groups, ...memberships, ...listPasswords({ accounts, sections })];
}

/** Returns the dates on which accounts expire, such as `2030-12-31`, by name. */
export const listExpiryDates = (sections: SystemFacts["sections"]): ReadonlyMap<string, string> =>
  new Map(
    sections.lines("/etc/shadow").flatMap((line) => {
      const { 0: name = "", 7: days = "" } = line.split(":");
      return /^[1-9]\d{0,5}$/.test(days)
        ? [[name, new Date(Number(days) * 86_400_000).toISOString().slice(0, 10)]]
        : [];
    }),
  );

/** Returns the passwords that are not locked. */
export function listPasswords({
  accounts,
  sections,
}: Pick<SystemFacts, "accounts" | "sections">): readonly SurveyedPassword[] {
  // A hash in /etc/passwd takes precedence over the one in /etc/shadow (passwd(5)).
  const hashes = new Map(
    [...sections.lines("/etc/shadow"), ...sections.lines("/etc/passwd")]
      .map((line) => line.split(":", 2) as [string, string | undefined])
      .filter(([name, hash]) => accounts.users.has(name) && hash !== "x"),
  );
  return [...hashes].flatMap(([user, hash = "*"]) =>
    /^[!*]/.test(hash) ? [] : [{ type: "password", user, hash }],
  );
}
