/**
 * @module The `conn3x_fragments` step, which assembles a file from parts.
 *
 * It avoids these problems of Ansible's `assemble` and Puppet's `concat`:
 * - Two lines are joined if a part has no trailing newline.
 * - Editor backups and `.dpkg-old` files are included as parts.
 * - The assembled file is included as one of its own parts.
 * - The file is emptied if the parts directory is missing.
 * - Parts remain on the host after they have been removed from the configuration.
 *
 * See ansible/ansible#6353.
 */

import {
  checkWrite,
  claimMetadata,
  claimSettings,
  claimWholeFile,
  computeSha256,
  defineStep,
  definiteValue,
  describeLaterEdits,
  errorAt,
  exactPrincipals,
  explainHiddenContent,
  formatContentPlaceholder,
  getFileText,
  getPathKey,
  type ModifyRequest,
  type Operation,
  observeMetadata,
  type PartialValues,
  type Planned,
  pathId,
  pathImport,
  pathLock,
  planMetadataChange,
  planRenderedText,
  type ReadRequest,
  type Refusal,
  redactPrivateText,
  refuseUnreadableFile,
  removeText,
  requireOwnerAndGroup,
  type Stored,
  toContentPlaceholder,
  toWriteOptions,
  withFailureCause,
  writeText,
} from "../../framework/index.ts";
import { type FragmentFacts, fragmentsQuery, hostPartsFollowUp } from "./facts.ts";
import { type FragmentsSettings, fragmentsSettings, renderedFrom } from "./schema.ts";

export const fragmentsKind = defineStep({
  name: "fragments",
  description:
    "Assembles a file from multiple parts. The parts can be defined in the configuration, read from a directory on the host, or both. They are sorted by name in byte order and concatenated, and a newline is added to any part that does not end with one.",
  example: String.raw`step "motd" {
  fragments {
    path      = "/etc/motd"
    separator = "\n"
    parts = {
      "10-welcome" = "Welcome."
      "90-contact" = "Questions: ops@example.com"
    }
  }
}`,
  settings: fragmentsSettings,
  validate: ({ isSet }) =>
    isSet("parts") || isSet("directory")
      ? []
      : [errorAt("parts", "missing-argument", "Missing parts", 'Set "parts", "directory" or both.')],
  occupies: {
    id: pathId,
    lock: pathLock,
    reach: "paths",
    claims: ({ settings, realNames }) => [
      ...claimSettings(getPathKey("assembled file", settings.path, realNames), {
        parts: settings.parts,
        directory: settings.directory,
        pattern: settings.pattern,
        header: settings.header,
        separator: settings.separator,
      }),
      ...claimWholeFile(settings.path, "fragments", {
        role: "delivers",
        followsLinks: settings.follow === true,
      }),
      ...claimMetadata(settings.path, settings, "file"),
      ...requireOwnerAndGroup(settings),
    ],
  },
  read: {
    query: fragmentsQuery,
    followUp: hostPartsFollowUp,
    exists: ({ facts }) => getHash(facts) !== undefined,
    values: readValues,
    differences: {
      assembled: ({ found }) =>
        found.assembled === true || found.assembled === null
          ? []
          : [{ text: "The file does not match the assembled fragments.", remedy: "It will be rebuilt." }],
    },
    exactNames: ({ facts: { file }, settings }) =>
      file === undefined ? {} : exactPrincipals(file, settings),
    onFailure: (request) => refuseUnreadableFile(request.settings.path, request),
  },
  plan: {
    modify: planAssembly,
    check: ({ planned, facts }) => checkWrite(planned, facts, writeAssembled(planned, facts)),
  },
  apply: ({ desired, facts, prior }) => writeAssembled(desired, facts, prior),
  delete: ({ prior, facts }) => removeText(facts, toWriteOptions(prior)),
  import: pathImport,
  delivery: {
    getHashes: ({ settings, facts }) => ({
      delivered: computeSha256(assemble(settings, facts.others)),
      actual: getHash(facts),
    }),
    conceal: ({ facts, files }) =>
      files.has("") ? { ...facts, uneditedHash: files.get("")!.sha256 } : facts,
  },
  display: { details: ({ before, after }) => describeLaterEdits(before, after) },
});

/** Concatenates the fragments from the configuration and from the host's directory, sorted bytewise by name. */
function assemble(
  settings: Pick<Planned<FragmentsSettings>, (typeof renderedFrom)[number]>,
  others: FragmentFacts["others"] = new Map(),
): Buffer {
  // During a plan, a fragment that is unknown until apply becomes placeholder text, so that the file counts as changed.
  const configured = Object.entries(settings.parts ?? {}).map(
    ([name, text]) => [name, Buffer.from(String(text))] as const,
  );
  const parts = [...new Map([...others, ...configured])]
    .sort(([a], [b]) => Buffer.compare(Buffer.from(a), Buffer.from(b)))
    .flatMap(([, part]) => (part.length === 0 ? [] : [withFinalNewline(part)]));
  const header = withFinalNewline(Buffer.from(definiteValue(settings.header) ?? ""));
  const separator = withFinalNewline(Buffer.from(definiteValue(settings.separator) ?? ""));
  return Buffer.concat([header, ...parts.flatMap((part, i) => (i === 0 ? [part] : [separator, part]))]);
}

const withFinalNewline = (text: Buffer): Buffer =>
  text.length === 0 || text.at(-1) === 0x0a ? text : Buffer.concat([text, Buffer.from("\n")]);

/**
 * Sets the planned attributes of a file that is assembled from fragments. If all fragments are inline, `rendered` holds
 * the full text. If some come from a directory on the host, the plan only sets `assembled = true`.
 */
function planAssembly({ diff }: ModifyRequest<FragmentsSettings>): void {
  if (!diff.isKnown("directory")) {
    diff.setNewComputed("rendered");
    diff.setNewComputed("assembled");
  } else if (diff.get("directory") === null) {
    planRenderedText(diff, {
      settings: fragmentsSettings,
      from: renderedFrom,
      render: (settings) => assemble(settings).toString(),
    });
    diff.setNew("assembled", null);
  } else {
    const isEdited = ([...renderedFrom, "pattern", "triggers"] as const).some((name) => diff.hasChange(name));
    diff.setNew("rendered", null);
    if (isEdited || !diff.isIgnored("directory")) diff.setNew("assembled", true);
  }
}

/** Returns the SHA-256 of the file, which is also known if its content is withheld. Returns undefined if it is missing. */
const getHash = ({ content, file }: FragmentFacts): string | undefined =>
  content === undefined ? file?.sha256 : computeSha256(content);

/** Checks whether the file has the assembled content, apart from the edits of later steps. */
const hasContent = (facts: FragmentFacts, assembled: Buffer): boolean =>
  (facts.uneditedHash ?? getHash(facts)) === computeSha256(assembled);

function readValues({
  settings,
  facts,
  isImport,
}: ReadRequest<FragmentsSettings, FragmentFacts>): PartialValues<FragmentsSettings> {
  const { file, content, others, problem } = facts;
  const metadata = file ? observeMetadata(file, settings) : {};
  if (settings.directory !== null)
    return {
      ...metadata,
      assembled: problem === undefined && hasContent(facts, assemble(settings, others)),
    };
  if (isImport) return { ...metadata, ...importAsOnePart(facts) };
  if (settings.parts === null) return metadata;
  // The content is not shown if it is withheld, or if there are later edits, which may be sensitive.
  if (facts.uneditedHash !== undefined || file?.hidden) {
    const assembled = assemble(settings);
    const placeholder = content ? toContentPlaceholder(content) : formatContentPlaceholder(file!.size);
    return { ...metadata, rendered: hasContent(facts, assembled) ? assembled.toString() : placeholder };
  }
  return { ...metadata, rendered: redactPrivateText(facts, settings.rendered ?? "") ?? getFileText(facts) };
}

/** Returns the content of an imported file as a single part, unless it is private or cannot be stored as a string. */
function importAsOnePart(facts: FragmentFacts): PartialValues<FragmentsSettings> {
  const { content, file } = facts;
  if (content === undefined || file?.hidden || redactPrivateText(facts, "") !== undefined) return {};
  const text = content.toString().normalize("NFC");
  return content.equals(Buffer.from(text)) ? { parts: { imported: text }, rendered: text } : {};
}

const refuseAssembly = (path: string, problem: string): Refusal => ({
  do: "refuse",
  code: "file-assembly-blocked",
  dependsOn: ["inputs"],
  summary: "Cannot assemble the file",
  detail: `On the host, ${path} cannot be assembled: ${problem}.`,
});

function writeAssembled(
  settings: Planned<FragmentsSettings>,
  facts: FragmentFacts,
  prior?: Stored<FragmentsSettings>,
): readonly Operation[] {
  const { content, others, problem } = facts;
  if (problem !== undefined) return [withFailureCause(refuseAssembly(settings.path, problem), facts.cause)];
  const keepsContent = settings.rendered === null && settings.assembled === null && prior?.assembled !== true;
  const source = keepsContent && content !== undefined ? settings.path : definiteValue(settings.directory);
  const options = {
    ...toWriteOptions(settings),
    parents: true,
    replacesAll: true,
    sources: source === undefined ? [] : [source],
  };
  const assembled = assemble(settings, others);
  if (facts.file?.hidden && hasContent(facts, assembled))
    return writeText({ ...facts, content: assembled }, assembled, options);
  if (facts.file?.hidden && keepsContent)
    return planMetadataChange(settings, facts.file) === undefined
      ? []
      : [refuseAssembly(settings.path, `its externally managed content ${explainHiddenContent(facts.file)}`)];
  return writeText(facts, ((keepsContent || hasContent(facts, assembled)) && content) || assembled, options);
}
