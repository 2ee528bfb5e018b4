/** @module Lists the routes to root on a host with two read-only queries. */
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import { getKeyFingerprint } from "../../resources/index.ts";
import { listExpiryDates, listPasswords } from "../compare/accounts.ts";
import { buildModel, findClaims, type StoredInstance } from "../compare/claims.ts";
import { listKeyFiles, listKeys } from "../compare/file-entries.ts";
import { readAccessFacts } from "../read/access-query.ts";
import { readKeyFiles } from "../read/content-query.ts";
import { formatServer, listSuperusers } from "../read/databases.ts";
import { createQueryRunner } from "../read/run-query.ts";
import type { SurveyedKey, SurveyedPassword, SurveyedSuperuser } from "../survey.ts";
import { listPrivileges } from "./list-privileges.ts";
import { listKeyPatterns, listOtherKeySources, listOtherPrivilegeSources } from "./login-sources.ts";
import type { AccessRoute, HostAccess } from "./route.ts";

interface AccessRequest {
  /** The name of the host, for errors. */
  readonly host: string;
  /** The resource instances on the host, with the names of their steps. */
  readonly instances: readonly StoredInstance[];
  /** The fingerprints of keys. If there are any, the result has only these keys, but in all accounts. */
  readonly fingerprints: readonly string[];
}

/**
 * Returns the routes to root and the credentials of their accounts. A route is listed even if sshd or PAM would block it.
 *
 * @throws HostError if a request fails, or the effective user is not root
 */
export async function surveyAccess(
  session: ReadOnlySession,
  { host, instances, fingerprints }: AccessRequest,
): Promise<HostAccess> {
  const run = createQueryRunner(
    session,
    host,
    'Check that "sudo -l" responds quickly on the host, and that its key files are small.',
  );
  const isSearch = fingerprints.length > 0;
  const facts = await readAccessFacts(run, host, !isSearch);
  const model = buildModel(instances);
  const privileges = isSearch ? { routes: [], unlisted: [] } : listPrivileges(facts, model);
  const privileged = new Set(privileges.routes.map(({ account }) => account));
  const files = listKeyFiles(facts.accounts, listKeyPatterns(facts)).filter(
    ({ user }) => isSearch || privileged.has(user),
  );
  const contents = await readKeyFiles(run, [...new Set(files.map(({ file }) => file))]);
  const entries = [
    ...files.flatMap((one) => listKeys(one, contents.keyFiles.get(one.file))),
    ...contents.unread,
  ];
  const keys = entries.filter((one) => one.type === "key");
  const keySources = [
    ...listOtherKeySources(facts),
    ...keys.flatMap(({ options, file }) =>
      /\bcert-authority\b/i.test(options) ? `the certificate authority in ${file}` : [],
    ),
    ...entries.flatMap((one) =>
      one.type === "unread" ? `${one.path}, which is too large, not readable or not valid` : [],
    ),
  ];
  // A step that declares a key as absent does not account for its presence.
  const findStep = (object: SurveyedKey | SurveyedPassword | SurveyedSuperuser) =>
    findClaims(object, model).find(({ claim }) => claim.role !== "forbids")?.step.name;
  const expiryDates = listExpiryDates(facts.sections);
  const withExpiry = (route: AccessRoute): AccessRoute => ({
    ...route,
    expires: expiryDates.get(route.account),
  });
  const keyRoutes = keys.map(
    (key): AccessRoute => ({
      account: key.user,
      type: "key",
      detail: getKeyFingerprint(key),
      comment: key.key.split(" ").slice(2).join(" ") || undefined,
      options: key.options || undefined,
      file: key.path,
      step: findStep(key),
    }),
  );
  if (isSearch)
    return {
      routes: keyRoutes
        .filter(({ detail: fingerprint }) => fingerprints.includes(fingerprint))
        .map(withExpiry),
      unlisted: keySources,
    };
  const passwords = listPasswords(facts)
    .filter(({ user }) => privileged.has(user))
    .map(
      (one): AccessRoute => ({
        account: one.user,
        type: "password",
        detail: one.hash === "" ? "empty" : "set",
        step: findStep(one),
      }),
    );
  const superusers = listSuperusers(facts.sections);
  const databaseRoutes = superusers.flatMap((one): AccessRoute | [] =>
    one.name === undefined
      ? []
      : {
          account: one.name,
          type: "superuser",
          detail: formatServer(one),
          comment: one.role ? `member of ${one.role}` : undefined,
          step: findStep(one),
        },
  );
  return {
    routes: [...[...privileges.routes, ...keyRoutes, ...passwords].map(withExpiry), ...databaseRoutes],
    unlisted: [
      ...keySources,
      ...privileges.unlisted,
      ...listOtherPrivilegeSources(facts),
      ...superusers.flatMap((one) =>
        one.name === undefined ? `${formatServer(one)}, which has refused a local login` : [],
      ),
    ],
  };
}
