/** @module Builds the claims on the objects of a database server, such as roles and databases. */
import type { Claim, Planned, RealNames } from "../../framework/index.ts";
import type { DatabaseConnectionSchema } from "./settings.ts";

/**
 * Places claims below the key of the step's server. The server is named by its connection settings and, once it has been
 * read, also by its ID, so that steps match however they connect.
 */
export function claimOnServer(
  { login_host, login_port }: Pick<Planned<DatabaseConnectionSchema>, "login_host" | "login_port">,
  realNames: RealNames | undefined,
  claims: readonly Claim[],
): readonly Claim[] {
  const id = / on server (.+)$/.exec(Object.values(realNames ?? {})[0] ?? "")?.[1];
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
