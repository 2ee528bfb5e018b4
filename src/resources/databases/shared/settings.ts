/**
 * @module Settings that the kinds for PostgreSQL and MySQL share: how the server is reached, and names in it.
 */
import type { ResourceDiff } from "../../../revision/resource-diff.ts";
import type { PlainObject } from "../../../values/plain.ts";
import { type BlockSchema, number, string } from "../../../values/schema/schema.ts";
import type { Identifier } from "../../framework/kind.ts";
import { lastingObstacle } from "../../framework/obstacles.ts";

/** Flags of a setting that stays as the server has it unless it is set. */
export const keptUnlessSet = { optional: true, computed: true, observed: true } as const;

/** @param bytes the longest name that the server keeps whole */
export const badName =
  (bytes: number) =>
  (name: string): string | undefined =>
    name === "" || /\p{Cc}/u.test(name) || Buffer.byteLength(name) > bytes
      ? `must be a name of 1 to ${bytes} bytes, without control characters`
      : undefined;

export const badCount =
  (least: number, most = 2 ** 31 - 1) =>
  (count: number): string | undefined =>
    Number.isInteger(count) && count >= least && count <= most
      ? undefined
      : `must be a whole number from ${least} to ${most}`;

/** None of them is part of the identity: another way to the same server must not drop and create a database. */
export const loginSettings = (describe: { readonly host: string; readonly user: string }) => ({
  login_host: string({ optional: true, describe: describe.host, check: badName(255) }),
  login_port: number({
    optional: true,
    describe: "Port of the server. Default: the client's.",
    check: badCount(1, 65535),
  }),
  login_user: string({ optional: true, hostEffect: false, describe: describe.user, check: badName(255) }),
  login_password: string({
    optional: true,
    hostEffect: false,
    sensitive: true,
    describe:
      "Password of `login_user`. It is in the state, since a refresh needs it; one in the acting user's `~/.pgpass` or `~/.my.cnf` on the host is not.",
  }),
});

export const lockOut = lastingObstacle(
  "login_user",
  "database-lockout",
  "Step would lock itself out",
  "This step logs in as the account that it changes, and could not log in afterwards. Name another account in login_user.",
);

const serverNames = ["login_host", "login_port"];

/** The default ports of PostgreSQL and MySQL. */
const defaultPorts = [5432, 3306];

export const loginNames = [...serverNames, "login_user", "login_password"];

/** The part of the facts of every database kind that identifies the server. */
export interface ServerIdentity {
  /** The result of `Client.serverQuery`. It is only compared within one run. */
  readonly serverId: string;
}

/** An id that also names the server, where that is not the default one. */
export const idOnServer = (from: readonly string[], of: (object: PlainObject) => string): Identifier => ({
  from: [...from, ...serverNames],
  of(object) {
    const { login_host: host, login_port: port } = object;
    return `${of(object)}${host || port ? ` at ${host ?? "localhost"}${port ? `:${port}` : ""}` : ""}`;
  },
  canonical: (object, facts) => `${of(object)} on server ${(facts as ServerIdentity).serverId}`,
  presumed(object) {
    const host = String(object.login_host ?? "localhost").toLowerCase();
    const isLocal = /^(?:\/.*|localhost|127\.0\.0\.1|::1)$/.test(host);
    const port = defaultPorts.includes(Number(object.login_port)) ? null : (object.login_port ?? null);
    return JSON.stringify([of(object), isLocal ? null : host, port]);
  },
});

/** Plan logic: what was only found on one server is not wanted on the next. */
export const forgetOnOtherServer =
  (schema: BlockSchema) =>
  (diff: ResourceDiff): void => {
    if (serverNames.some((name) => diff.hasChange(name))) forgetFound(schema, diff);
  };

/** Plans the settings that the configuration leaves to the server as unknown. */
export function forgetFound({ attributes }: BlockSchema, diff: ResourceDiff): void {
  for (const [name, { optional, computed }] of Object.entries(attributes))
    if (optional && computed && diff.config(name) === null) diff.setNewComputed(name);
}
