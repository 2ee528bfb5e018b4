/** @module Surveys a host with three read-only queries, and a fourth one for a scan. */
import type { ReadOnlySession } from "../host/ssh/index.ts";
import { withAncestors } from "../values/host-path.ts";
import { compareAccounts } from "./compare/accounts.ts";
import { buildModel, isClaimed, isPathClaimed, listEdits, type StoredInstance } from "./compare/claims.ts";
import { inspectContent, needsContent } from "./compare/contents.ts";
import { holdsData, listDirectories, listOutsideFiles, listUsedPaths } from "./compare/directories.ts";
import { listDiversions, listKeyFiles, listKeys, listMounts } from "./compare/file-entries.ts";
import { compareFiles, listUnhashedFiles, toMetadata } from "./compare/files.ts";
import { extractUnits, listRunningUnits } from "./compare/units.ts";
import { readContents } from "./read/content-query.ts";
import { isStockSuperuser, listSuperusers } from "./read/databases.ts";
import { listFiles } from "./read/files-query.ts";
import { listFirewallRules } from "./read/firewall.ts";
import { listRemovedPackages } from "./read/packages.ts";
import { parsePathEntries } from "./read/path-entry.ts";
import { createQueryRunner } from "./read/run-query.ts";
import { createExclusionTest } from "./read/scope.ts";
import { readSurroundings } from "./read/surroundings-query.ts";
import { readSystem } from "./read/system-query.ts";
import type { HostObject, Survey, SurveyScope } from "./survey.ts";

interface SurveyRequest {
  /** The name of the host, for errors. */
  readonly host: string;
  readonly scope: SurveyScope;
  /** The resource instances on the host. The objects that they claim are left out of the result. */
  readonly instances: readonly StoredInstance[];
  /** Whether to read everything that a copy needs: the contents and stock contents of files, unusual modes, directories and databases. */
  readonly readsContent: boolean;
}

/**
 * Returns the objects in which a host differs from a fresh installation, and that no step claims.
 *
 * @throws HostError if a request fails, the effective user is not root, or the package manager is not supported
 */
export async function surveyHost(
  session: ReadOnlySession,
  { host, scope, instances, readsContent }: SurveyRequest,
): Promise<Survey> {
  const run = createQueryRunner(session, host, "Leave out large directories with -exclude-path.");
  const model = buildModel(instances);
  const isExcluded = createExclusionTest(scope);
  const system = await readSystem(run, host, scope);
  const listing = await listFiles(run, system, scope);
  const runningUnits = listRunningUnits(system, listing);
  const compared = compareFiles(system, listing, readsContent).filter(({ path }) => !isExcluded(path));
  const differing = compared.filter((file) => !isClaimed(file, model));
  const { units, stockServices, others } = extractUnits(differing, listing, runningUnits);
  const patterns = (system.sections.get("sshd") ?? "").trim().split(/\s+/).slice(1);
  const keyFiles = listKeyFiles(system.accounts, patterns).filter(({ file }) => !isExcluded(file));
  const keyPaths = new Set(keyFiles.map(({ file }) => file));
  const files = others.filter(({ path }) => !keyPaths.has(path));
  const edited = files.filter(({ path }) => readsContent || listEdits(path, model).length > 0);
  const scripted = new Set(system.sections.lines("scripted-paths"));
  const parsed = files.filter(({ path }) => needsContent(path) || scripted.has(path));
  const contents = await readContents(run, system, listing, {
    files: [...new Set([...edited, ...parsed].map(({ path }) => path))],
    originals: edited.flatMap(({ path, status }) => (status === "changed" ? path : [])),
    keyFiles: [...keyPaths],
    installScripts: files.flatMap(({ path, status }) => (status === "new" && scripted.has(path) ? path : [])),
  });
  const inspected = files.flatMap((file) =>
    inspectContent(file, contents, listEdits(file.path, model), system),
  );
  // A step that accounts for the content of a file does not account for its mode.
  const exposed = compared.filter(
    ({ path, isExposedSecret }) =>
      isExposedSecret && !inspected.some((one) => "path" in one && one.path === path),
  );
  const objects: readonly HostObject[] = [
    ...[...system.packages.values()].flatMap(({ name, isManual, isBase }) =>
      isManual && !isBase ? ({ type: "package", name } as const) : [],
    ),
    ...listDiversions(system),
    ...compareAccounts(system),
    ...keyFiles.flatMap((one) => listKeys(one, contents.keyFiles.get(one.file))),
    ...listSuperusers(system.sections).filter((one) => !isStockSuperuser(one)),
    ...inspected,
    ...exposed.map((file) => ({ ...file, status: "permissions" }) as const),
    ...contents.unread,
    ...listUnhashedFiles(listing).filter(({ path }) => !isExcluded(path)),
    ...units,
    ...listMounts(system),
    ...listFirewallRules(system.sections),
  ];
  const unclaimed = objects.filter((object) => !isClaimed(object, model));
  const named = readsContent
    ? await readSurroundings(run, system, unclaimed.flatMap(listUsedPaths))
    : undefined;
  const isWanted = (path: string) => !isExcluded(path) && !isPathClaimed(path, model);
  const directories = named ? listDirectories(listing, named).filter(({ path }) => isWanted(path)) : [];
  const dataDirectories = parsePathEntries(system.sections.get("top-directories")).filter(
    ({ path }) =>
      holdsData(path) && !isExcluded(path) && !withAncestors(path).some((one) => scope.include.includes(one)),
  );
  return {
    packageManager: system.packageManager,
    machineId: system.sections.get("/etc/machine-id")?.trim() ?? "",
    objects: unclaimed,
    packages: system.packages,
    runningUnits,
    stockServices: stockServices.filter((unit) => !isClaimed(unit, model)),
    directories: directories.map((entry) => toMetadata(entry, system)),
    outsideFiles: named ? listOutsideFiles(listing, named).filter(isWanted) : [],
    databases: named?.databases ?? [],
    removedPackages: listRemovedPackages(system.sections, system.packages),
    dataDirectories: dataDirectories.map((entry) => toMetadata(entry, system)),
  };
}
