/** @module Implements `conn3x scan`, which surveys hosts, writes a circuit for them and verifies it. */
import { join } from "node:path";
import { loadConfiguration } from "../../compiler/index.ts";
import { createProvider } from "../../core/index.ts";
import { hasErrors } from "../../diagnostics/diagnostic.ts";
import { formatNameList } from "../../diagnostics/name-list.ts";
import { systemErrorSentence } from "../../diagnostics/system-error.ts";
import { sanitizeLine } from "../../diagnostics/terminal-text.ts";
import { buildStaticPlan, type PlannedChange } from "../../engine/index.ts";
import { changesHost } from "../../engine/json/index.ts";
import { OutputDirectoryError } from "../../platform/files/output-directory.ts";
import { kinds } from "../../resources/index.ts";
import { generateConfiguration, type ScanOutput } from "../../scan/index.ts";
import { createSopsKey, type SopsKey } from "../../secrets/index.ts";
import { type Survey, surveyHost } from "../../survey/index.ts";
import { type HostRunner, withSelectedHosts } from "../ad-hoc/host-runner.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import { getSurveyScope } from "../command-line/survey-options.ts";
import { formatCount } from "../render/format-count.ts";
import { concealVariables } from "../terminal/host-log.ts";
import { prepareExistingConfiguration } from "./existing-configuration.ts";
import { prepareNewConfiguration } from "./new-configuration.ts";
import { planInMemory } from "./plan-in-memory.ts";
import { type ScanDestination, scanError } from "./scan-destination.ts";
import type { ScanOption } from "./scan-options.ts";

type ScanContext = CommandContext<ScanOption>;

/** The number of hosts that are surveyed at a time. Each response contains the contents of many files. */
const parallelism = 16;

/** The number of files to review that the output names. The report has all of them. */
const shownPaths = 5;

/** Nothing is written if a host fails. The exit code is 2 if the result was written but could not be verified. */
export async function runScan(context: ScanContext): Promise<ExitCode> {
  const { terminal } = context;
  const recipients = context.options.list("age-recipient");
  const key = recipients.length > 0 ? createSopsKey(recipients) : undefined;
  if (key !== undefined && "invalidRecipient" in key) {
    // The value is not quoted, because it may be a private key.
    const detail = `Value ${key.invalidRecipient + 1} of -age-recipient is not a public age key, which starts with "age1". To print the public key of a key file, run "age-keygen -y FILE".`;
    terminal.report([scanError(detail)]);
    return 1;
  }
  try {
    const destination =
      (await prepareExistingConfiguration(context)) ?? (await prepareNewConfiguration(context));
    if ("problems" in destination) {
      terminal.report(destination.problems);
      return 1;
    }
    const request = { ...destination, parallelism, isJson: false };
    const { value } = await withSelectedHosts(context, request, (runner) =>
      scan(context, destination, runner, key),
    );
    return value ?? 1;
  } catch (error) {
    if (error instanceof OutputDirectoryError) terminal.report([scanError(error.message)]);
    else if ((error as NodeJS.ErrnoException).syscall === undefined) throw error;
    else terminal.report([scanError(`Could not write the configuration: ${systemErrorSentence(error)}`)]);
    return 1;
  }
}

async function scan(
  context: ScanContext,
  destination: ScanDestination,
  runner: HostRunner,
  key: SopsKey | undefined,
): Promise<ExitCode> {
  const { out } = context.terminal;
  const { directory, target } = destination;
  const surveys = await collectSurveys(context, destination, runner);
  if (surveys === undefined) return 1;
  const output = generateConfiguration(surveys, target, key);
  const { stepCount, secrets, omissionCount, pathsToReview, circuits } = output;
  const isEncrypted = output.files.has(target.secretsFile);
  const show = (file: string) => sanitizeLine(join(directory, file));
  if (stepCount === 0 && destination.isExisting) {
    out(
      `The configuration lacks no step that a scan can write. To list the remaining objects, run "conn3x drift -unmanaged".\n`,
    );
    return 0;
  }
  await destination.write(output.files);
  out(
    `Wrote ${formatCount(stepCount, "step")} for ${formatCount(surveys.size, "host")} to ${formatNameList(circuits.map(({ file }) => show(file)))}.\n`,
  );
  out(
    `${show(target.reportFile)} lists ${formatCount(secrets.size, "secret")} ${isEncrypted ? `in ${show(target.secretsFile)}` : "to supply"} and ${formatCount(omissionCount, "object")} that the steps leave out.\n`,
  );
  if (pathsToReview.length > 0) {
    const lines = pathsToReview.slice(0, shownPaths).map((path) => `  ${sanitizeLine(path)}\n`);
    if (pathsToReview.length > shownPaths) lines.push(`  and ${pathsToReview.length - shownPaths} more\n`);
    out(
      `\nThe search for secrets can miss some. Before you commit, read the text that was copied from ${formatCount(pathsToReview.length, "file")}, as listed in ${target.reportFile}:\n${lines.join("")}`,
    );
  }
  const inputs = isEncrypted ? new Map() : secrets;
  const changes = await verify(
    inputs,
    circuits.map(({ name }) => name),
    destination,
    runner,
  );
  if (runner.signal.aborted) return 1;
  if (changes === undefined)
    out("\nNot verified: the plan has failed. Correct or remove the steps that the errors name.\n");
  else if (changes.length > 0) {
    const lines = changes.map(
      ({ role, circuit, member, host }) => `  ${role} ${circuit}/${member} on ${host}\n`,
    );
    out(
      `\nNot verified: these steps and handlers would change a host. Review them with "conn3x plan -adopt".\n${lines.join("")}`,
    );
  } else {
    const place = destination.isExisting ? "" : ` in ${show(".")}`;
    out(
      `\nVerified: adopting the scanned ${surveys.size === 1 ? "host" : "hosts"} changes nothing and runs no handler.\nA copy on a new host was not tested. It would lack the objects that the steps leave out.\nReview the files, ${inputs.size > 0 ? "supply the secrets, " : ""}and then run "conn3x apply -adopt"${place}.\n`,
    );
    return 0;
  }
  return 2;
}

/** Returns the surveys in the order of the hosts, or undefined if one is missing. */
async function collectSurveys(
  { options }: ScanContext,
  destination: ScanDestination,
  runner: HostRunner,
): Promise<ReadonlyMap<string, Survey> | undefined> {
  const managed = destination.isExisting ? await listManagedInstances(destination, runner) : [];
  const surveys = new Map<string, Survey>();
  await runner.forEach(runner.hosts, {
    async run({ host }, session) {
      const instances = managed
        .filter((one) => one.host === host)
        .map(({ type, after }) => ({ type, object: after }));
      surveys.set(
        host,
        await surveyHost(session, { host, scope: getSurveyScope(options), instances, readsContent: true }),
      );
    },
    finished({ host }, failure) {
      if (failure?.skipped)
        runner.report([scanError(`The host ${host} is unreachable. Run the scan again without it.`)]);
    },
  });
  if (runner.signal.aborted || surveys.size < runner.hosts.length) return undefined;
  return new Map(runner.hosts.map(({ host }) => [host, surveys.get(host)!]));
}

/** A plan resolves the settings that depend on facts. If it fails, the literal settings are still known. */
async function listManagedInstances(
  { read, selection }: ScanDestination,
  runner: HostRunner,
): Promise<readonly PlannedChange[]> {
  const { plan } = await planInMemory(read, { limit: selection.limits }, runner);
  return (plan ?? buildStaticPlan({ ...read, provider: createProvider({ sessions: runner.sessions }) }).plan)
    .changes;
}

/** Plans the written circuits, and returns the instances that would act on a host. The result is undefined after an error. */
async function verify(
  secrets: ScanOutput["secrets"],
  circuits: readonly string[],
  { directory, read }: ScanDestination,
  runner: HostRunner,
): Promise<readonly PlannedChange[] | undefined> {
  const previous = process.cwd();
  // Relative paths in a configuration start from the working directory.
  process.chdir(directory);
  try {
    const configuration = await loadConfiguration(".", { kinds });
    const variables = [
      ...read.variables,
      ...[...secrets].map(([name, text]) => ({ name, text, source: "the scan" })),
    ];
    concealVariables(runner.sessions, configuration, variables);
    const { plan, diagnostics } = hasErrors(configuration.diagnostics)
      ? { plan: undefined, diagnostics: configuration.diagnostics }
      : await planInMemory({ configuration, variables }, { circuit: circuits }, runner);
    if (!runner.signal.aborted) runner.report(diagnostics.filter(({ severity }) => severity === "error"));
    if (hasErrors(diagnostics)) return undefined;
    return plan?.changes.filter(
      (change) => circuits.includes(change.circuit!) && (change.unread || changesHost(change)),
    );
  } finally {
    process.chdir(previous);
  }
}
