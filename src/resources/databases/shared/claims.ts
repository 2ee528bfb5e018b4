/** @module Builds the claims on the objects of a database server, such as roles and databases. */
import type { Claim, Planned, RealNames } from "../../framework/index.ts";
import type { DatabaseConnectionSchema } from "./settings.ts";

type ServerObject = Pick<Planned<DatabaseConnectionSchema>, "login_host" | "login_port"> & {
  readonly id?: unknown;
};

/** The names can be those of the whole host, whose other steps may use other servers. */
const findCanonicalId = ({ id }: ServerObject, realNames: RealNames | undefined): string | undefined =>
  typeof id === "string" ? realNames?.[id] : undefined;

/**
 * Places claims below the key of the step's server. The server is named by its connection settings and, once it has been
 * read, also by its ID, so that steps match however they connect.
 */
export function claimOnServer(
  settings: ServerObject,
  realNames: RealNames | undefined,
  claims: readonly Claim[],
): readonly Claim[] {
  const { login_host, login_port } = settings;
  const id = / on server (.+)$/.exec(findCanonicalId(settings, realNames) ?? "")?.[1];
  const address = `${String(login_host ?? "localhost")}:${String(login_port ?? "default")}`;
  return [address, ...(id === undefined ? [] : [id])].flatMap((server) =>
    claims.map((claim) => ({ ...claim, key: [`server:${server}`, ...claim.key] })),
  );
}

/** Returns the claim of a step with `state = "absent"`. */
export const claimDropped = (segment: string): Claim => ({
  key: [segment],
  role: "forbids",
  setting: "state",
});

/** Returns the claims that the objects which a setting names must exist. */
export const claimExisting = (type: string, names: readonly string[], setting: string): readonly Claim[] =>
  names.map((name) => ({ key: [`${type}:${name}`], role: "needs", setting }));

/** The default ports of MySQL and PostgreSQL. */
const defaultPorts: readonly unknown[] = [3306, 5432];

/**
 * Returns a second name for a database, which is the same for all usual ways to reach a local server. It prevents the loss
 * of data if one of two steps has not read the server's ID, as with `-refresh=false`.
 */
export function claimPresumedDatabase(
  product: string,
  settings: ServerObject & { readonly name: string },
  realNames: RealNames | undefined,
): Claim {
  const host = String(settings.login_host ?? "localhost").toLowerCase();
  const isLocal = /^(?:\/.*|localhost|127\.0\.0\.1|::1)$/.test(host);
  const port = defaultPorts.includes(settings.login_port) ? null : settings.login_port;
  const canonical = findCanonicalId(settings, realNames);
  return {
    key: [`${product} address:${isLocal ? "" : host}:${String(port ?? "")}`, `database:${settings.name}`],
    role: "sets",
    identifies: true,
    isInitialOnly: true,
    value: canonical,
    accepts: (other) => canonical === undefined || other === canonical,
    setting: "name",
  };
}
