/**
 * @module Implements the data source `terraform_remote_state`. It only reads the stored state: it takes no lock, and
 * ignores the journal of an unfinished run. Source: https://opentofu.org/docs/language/state/remote-state-data/
 */
import type { DataSourceReadResponse } from "../../core/index.ts";
import { type Diagnostic, type DiagnosticCallback, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { quoted } from "../../diagnostics/quote-names.ts";
import { needsTrust, relaxesHostKeyCheck, unavailableSetting } from "../../host/login/index.ts";
import { checkConfiguredPath, isCheckoutUntrusted } from "../../platform/files/file-access-boundary.ts";
import { isEntries } from "../../values/compact-entries.ts";
import { unmarkDeep, withMarks } from "../../values/marks.ts";
import { isElements, rebuild } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { defaultWorkspace } from "../../values/urn.ts";
import { isNull, objectValue, type Value } from "../../values/value.ts";
import type { EncryptionInputs } from "../encryption/load-keyring.ts";
import { prepareStateEncryption } from "../encryption/with-encryption.ts";
import { isSupportedBackend, remoteBackends } from "../state/backend/backends.ts";
import { createBackend } from "../state/backend/configured-backend.ts";
import { getLocalStatePath, localSpec } from "../state/backend/local-backend.ts";
import { convertSettings } from "../state/backend/settings.ts";
import { isValidWorkspaceName, workspaceNameRule } from "../state/backend/workspace.ts";
import { fileBackend } from "../state/file-backend.ts";
import { readState } from "../state/read-state.ts";
import { diagnosticFromBackendError, requestFailures, type StateBackend } from "../state/state-backend.ts";
import { isBlank } from "../state/state-content.ts";
import { outputValues } from "../state/stored-object.ts";

type Arguments = Readonly<Record<"backend" | "config" | "workspace" | "defaults" | "trusted", Value>>;

/**
 * Reads the outputs of another configuration's state. Problems are returned as diagnostics.
 *
 * @param block the wholly known arguments of the data source, with their marks
 * @param address the address of the instance, which selects its encryption method
 */
export async function readRemoteState(
  block: Value,
  address: string,
  encryption: EncryptionInputs,
): Promise<DataSourceReadResponse> {
  const attributes = block.data as ReadonlyMap<string, Value>;
  const args = Object.fromEntries(attributes) as Arguments;
  const diagnostics: Diagnostic[] = [];
  const report: DiagnosticCallback = (diagnostic) => diagnostics.push(diagnostic);
  const defaults = readEntries(args, "defaults", report);
  const backend = openBackend(args, report);
  // An untrusted checkout could contain a copy of any state that TF_ENCRYPTION decrypts.
  const withDecryption = async (plain: StateBackend) =>
    isCheckoutUntrusted()
      ? plain
      : (await prepareStateEncryption(encryption, { remoteState: address }))(plain);
  const stored =
    backend && diagnostics.length === 0 ? await readOutputs(await withDecryption(backend), report) : [];
  const allowed = [...stored].map(
    ([name, value]) => [name, args.trusted.data === true ? value : filterSetting(name, value)] as const,
  );
  const outputs = objectValue(new Map([...defaults, ...allowed]));
  const { value, paths } = unmarkDeep(objectValue(new Map([...attributes, ["outputs", outputs]])));
  return { state: value, sensitivePaths: paths.map(({ path }) => path), diagnostics };
}

const refusedSetting = unavailableSetting(
  "it comes from a remote state that is not trusted. Select only the other settings, as in { for name, host in … : name => { address = try(host.address, null) } }, and set this one in the ssh block. If you trust everyone who can write that state, set trusted = true in the data source instead",
);

/**
 * Applies the filter of `conn3x_inventory` at every depth, because an expression can turn any object into a login. The
 * result has the same keys and types.
 */
function filterSetting(name: string, value: Value): Value {
  const { data } = value;
  // A list of numeric IDs cannot hold the refusal, so it becomes null as a whole.
  if (isElements(data) && !(needsTrust(name, data) && data[0]?.type.kind === "number"))
    return rebuild(value, (child) => filterSetting(name, child));
  if (isEntries(data)) {
    // A host's variables never reach its login. If `vars` has an address, it could itself be a host with that name.
    const isHost = typeof data.get("address")?.data === "string";
    return rebuild(value, (child, step) => {
      const key = "attribute" in step ? step.attribute : "key" in step ? step.key : "";
      const isVariables = isHost && key === "vars" && isEntries(child.data) && !child.data.has("address");
      return isVariables ? child : filterSetting(key, child);
    });
  }
  if (data === null || !(needsTrust(name, data) || relaxesHostKeyCheck(name, data))) return value;
  return { ...value, data: typeof data === "string" && needsTrust(name, data) ? refusedSetting : null };
}

/** Returns the entries of an object argument. Each entry inherits the marks of the whole object. */
function readEntries(
  args: Arguments,
  name: "config" | "defaults",
  report: DiagnosticCallback,
): readonly (readonly [string, Value])[] {
  const { data, marks = [] } = args[name];
  if (isEntries(data)) return [...data].map(([key, value]) => [key, withMarks(value, marks)]);
  if (!isNull(args[name]))
    report(
      errorDiagnostic(
        "incorrect-value-type",
        `Incorrect value type for ${quoted(name)}`,
        `The value must be an object. Write ${name} = { NAME = VALUE }.`,
        { attribute: at(name) },
      ),
    );
  return [];
}

/** Creates the backend without connecting to it. Returns undefined after reporting an error. */
function openBackend(args: Arguments, report: DiagnosticCallback): StateBackend | undefined {
  const type = String(args.backend.data);
  const workspace = (args.workspace.data as string | null) ?? defaultWorkspace;
  const refusal = checkSource(type, workspace);
  if (refusal !== undefined) return void report(refusal);
  const spec = remoteBackends.get(type)?.spec ?? localSpec;
  let isValid = true;
  const reportSetting: DiagnosticCallback = (diagnostic) => {
    isValid = false;
    report({ ...diagnostic, attribute: at("config") });
  };
  const block = convertSettings(readEntries(args, "config", reportSetting), { type, spec }, reportSetting);
  if (!isValid) return undefined;
  if (type === "local") return openFile(getLocalStatePath(block, workspace));
  return createBackend({ type, block }, {}, process.env, reportSetting, workspace);
}

/**
 * Opens a state file with the restrictions of `file()`. The access that `-state` grants must not apply, because the
 * configuration can print the sensitive outputs.
 */
function openFile(path: string): StateBackend {
  const backend = fileBackend(path);
  return {
    ...backend,
    async read() {
      checkConfiguredPath(path, "read");
      return backend.read();
    },
  };
}

function checkSource(type: string, workspace: string): Diagnostic | undefined {
  if (!isSupportedBackend(type))
    return errorDiagnostic(
      "external-engine-required",
      "External engine required",
      `The embedded engine reads the backends local, ${[...remoteBackends.keys()].join(", ")}, but not ${quoted(type)}. Use -engine=tofu.`,
      { attribute: at("backend") },
    );
  if (isCheckoutUntrusted() && remoteBackends.has(type))
    return errorDiagnostic(
      "untrusted-remote-backend",
      "Remote backend not allowed with -untrusted",
      "The untrusted checkout controls the backend address, so it could send the credentials in your environment to any server. Review the checkout, then run the command without the flag.",
      { attribute: at("backend") },
    );
  if (isValidWorkspaceName(workspace)) return undefined;
  return errorDiagnostic(
    "invalid-workspace-name",
    "Invalid workspace name",
    `A workspace name consists of ${workspaceNameRule}, and cannot be "." or "..".`,
    { attribute: at("workspace") },
  );
}

/** Returns the outputs with their sensitive marks, and closes the backend. The result is empty after an error. */
async function readOutputs(
  backend: StateBackend,
  report: DiagnosticCallback,
): Promise<ReadonlyMap<string, Value>> {
  try {
    const { content = Buffer.alloc(0), problem: emptied } = await backend.read();
    const { state, problem } = readState(content, backend.name);
    if (state !== undefined && !isBlank(content)) return outputValues(state.outputs);
    report(explainProblem(emptied ?? problem, backend));
  } catch (error) {
    const { code, summary } = requestFailures.read;
    report(diagnosticFromBackendError(error, code, summary, backend.name));
  } finally {
    await backend.close();
  }
  return new Map();
}

function explainProblem(problem: Diagnostic | undefined, { name }: StateBackend): Diagnostic {
  if (problem === undefined)
    return errorDiagnostic(
      "remote-state-not-found",
      "Unable to find remote state",
      `No state is stored in ${name}. Check the config and workspace arguments, or apply the other configuration first.`,
    );
  if (problem.code !== "state-encrypted") return problem;
  const advice = isCheckoutUntrusted()
    ? "It is not decrypted with -untrusted, because the configuration could print its secrets. Review the checkout, then run the command without the flag."
    : "Name its method in a remote_state_data_sources block of the encryption settings.";
  return { ...problem, detail: `${name} is encrypted. ${advice}` };
}
