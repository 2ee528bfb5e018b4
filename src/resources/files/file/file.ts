/**
 * @module The `conn3x_file` step, which manages a regular file and its content.
 *
 * It avoids these problems of similar tools:
 * - Names that contain spaces or quotes break a command (pyinfra-dev/pyinfra#601).
 * - The mode depends on the umask (ansible/ansible#9902).
 * - A secret is briefly readable by other users (#67794).
 * - A new file does not get the group of its owner's setgid directory (#46742).
 * - A numeric owner is reported as a change on every run (saltstack/salt#24169).
 */

import {
  type ApplyRequest,
  adjustMetadata,
  changePinnedPath,
  checkUnitsLeftRunning,
  checkWholeFile,
  type Desired,
  defineStep,
  definiteValue,
  deleteWholeFile,
  describeLaterEdits,
  describeLostConfiguration,
  describeNonFile,
  describePathConflict,
  describeWholeFileRemoval,
  errorAt,
  type FailureCause,
  type FileFacts,
  hasDesiredHash,
  isCertainlySet,
  isFile,
  metadataSettingNames,
  type Operation,
  type Planned,
  type Problems,
  parseMode,
  pathBatch,
  pathId,
  pathImport,
  pathLock,
  planMetadataChange,
  putContent,
  quickScript,
  type Refusal,
  raw,
  script,
  setIdBits,
  toOctalMode,
  toWriteOptions,
  type ValidateRequest,
  warnOfIgnoredName,
  warnOfOutrankingFile,
  wholeFileRead,
} from "../../framework/index.ts";
import { claimFile } from "./claims.ts";
import { compareContents, getDesiredContent, planHash } from "./content.ts";
import { planDefaultMode } from "./default-mode.ts";
import { contentFollowUp, readValues } from "./facts.ts";
import { checkLineEndings } from "./line-endings.ts";
import { contentSettings, type FileSettings, fileSettings, isBase64 } from "./schema.ts";
import { pinAdoptedMetadata, resetReplacedMetadata, warnOfAdoptedFile } from "./secret-metadata.ts";

export const fileKind = defineStep({
  name: "file",
  description:
    "Manages a regular file and its content. Missing parent directories are created with mode `0755`. Inside a user's directory, that user owns them.",
  example: `step "config" {
  file {
    path    = "/etc/nginx/nginx.conf"
    content = "# \${host.name}\\n"
    owner   = "root"
    mode    = "0644"
  }
}`,
  settings: fileSettings,
  validate: (request) =>
    checkContentIsSet(request) ??
    checkSecretEncoding(request) ??
    checkDefaultMode(request) ??
    checkLineEndings(request),
  occupies: { id: pathId, lock: pathLock, reach: "paths", claims: claimFile },
  read: {
    ...wholeFileRead(refuseWrite),
    followUp: contentFollowUp,
    values: readValues,
    warnings: ({ settings, facts }) => [
      ...warnOfIgnoredName(settings.path),
      ...(facts.kind === "file" ? warnOfOutrankingFile(settings.path, facts.outrankedBy) : []),
    ],
    secret: ({ facts }) => ({ fingerprint: facts.kind === "file" ? facts.sha256 : undefined }),
  },
  plan: {
    modify(request) {
      planHash(request);
      resetReplacedMetadata(request);
      planDefaultMode(request);
    },
    predict: pinAdoptedMetadata,
    // The refresh has already checked the name of an existing step.
    check: (request) => [
      ...checkWholeFile(request),
      ...(request.prior ? [] : warnOfIgnoredName(request.planned.path)),
      ...warnOfAdoptedFile(request),
    ],
    sideEffects: ({ planned, facts }) => ({ text: listSideEffects(planned, facts) }),
    contents: compareContents,
  },
  apply: writeFile,
  delete: deleteWholeFile,
  removal: {
    checkLeftovers: ({ prior }) => checkUnitsLeftRunning(prior.path),
    describe: describeWholeFileRemoval,
    weakens: ({ prior }) => describeLostConfiguration(prior.path, prior.content),
  },
  import: pathImport,
  delivery: {
    getHashes: ({ settings: { sha256 }, facts }) => ({
      delivered: typeof sha256 === "string" ? sha256 : undefined,
      actual: facts.kind === "file" ? facts.sha256 : undefined,
    }),
    conceal({ facts, files }) {
      if (facts.kind !== "file" || !files.has("")) return facts;
      const { content: _content, ...rest } = facts;
      return { ...rest, sha256: files.get("")!.sha256 };
    },
  },
  display: { details: ({ before, after }) => describeLaterEdits(before, after) },
  execution: { batch: pathBatch },
});

function checkContentIsSet({ isSet }: ValidateRequest<FileSettings>): Problems {
  if (contentSettings.some(isSet)) return undefined;
  const detail =
    'A file requires one of "content", "content_base64", "source" and "secret_content". To set only the mode or owner of a file, use a permissions step.';
  return [errorAt("content", "missing-argument", "Missing content", detail)];
}

function checkSecretEncoding({ config, isSet }: ValidateRequest<FileSettings>): Problems {
  if (config.secret_encoding !== "base64") return undefined;
  if (!isSet("secret_content")) {
    const detail =
      '"secret_encoding" applies only to "secret_content". For binary content that is not secret, use "content_base64".';
    return [errorAt("secret_encoding", "missing-argument", "Missing secret content", detail)];
  }
  const secret = definiteValue(config.secret_content);
  if (secret === undefined || isBase64(secret.replace(/[\r\n]/g, ""))) return undefined;
  const detail =
    'secret_content must be base64 with padding (RFC 4648), because secret_encoding is "base64".';
  return [errorAt("secret_content", "invalid-value", "Invalid value", detail)];
}

function checkDefaultMode(request: ValidateRequest<FileSettings>): Problems {
  if (isCertainlySet(request, "default_mode") && isCertainlySet(request, "mode")) {
    const detail = 'Set either "mode" or "default_mode". Only "mode" also applies to a file with a secret.';
    return [errorAt("default_mode", "invalid-value", "Invalid value", detail)];
  }
  if (request.isSet("default_mode") || !isCertainlySet(request, "private_group")) return undefined;
  const detail =
    '"private_group" applies only together with "default_mode". Otherwise, set "mode" and "group".';
  return [errorAt("private_group", "missing-argument", "Missing default mode", detail)];
}

function listSideEffects(planned: Planned<FileSettings>, facts: FileFacts): readonly string[] {
  // A dangling symbolic link at the path is replaced, unless `follow` is set. In that case, the link is kept and its
  // target is created.
  if (facts.kind === "dangling") return facts.followed ? [] : ["removes a symbolic link at this path"];
  const dropsSetIdBits =
    isFile(facts, planned) &&
    facts.shared &&
    (facts.mode & setIdBits) !== 0 &&
    definiteValue(planned.mode) === undefined &&
    (!hasDesiredHash(facts.sha256, planned) || planMetadataChange(planned, facts) !== undefined);
  return dropsSetIdBits
    ? ["clears the setuid and setgid bits, because other users can replace the file (set mode to keep them)"]
    : [];
}

function writeFile({
  desired,
  facts,
  isIgnored,
}: ApplyRequest<FileSettings, FileFacts | null>): readonly Operation[] {
  const { path } = desired;
  const body = getDesiredContent(desired);
  if (body === undefined) return setMetadataOnly(desired, facts);
  const options = toWriteOptions(desired);
  const isNew = facts === null || !isFile(facts, desired);
  const hasSecret = typeof desired.secret_content === "string";
  const isSecret = hasSecret && !metadataSettingNames.some(isIgnored);
  const isPrivate = isNew ? hasSecret : isSecret && facts.kind === "file" && facts.shared;
  const mode = toOctalMode(desired.mode, isNew ? undefined : facts) ?? (isPrivate ? "0600" : undefined);
  const put = { ...putContent(body.content, { ...options, mode }), ...(isSecret && { isSecret }) };
  if (facts === null) return [{ ...put, parents: true, isNew: true }];
  const problem = describeNonFile(path, desired, facts);
  if (problem !== undefined)
    return [refuseWrite(problem, facts.kind === "directory" ? "is-directory" : undefined)];
  if (isNew || facts.kind !== "file" || facts.sha256 !== body.sha256) return [put];
  const adjust = adjustMetadata(path, desired, facts);
  // If other users can replace the file, chown and chmod would be open to a race condition. Write a new file with the
  // right owner and mode instead.
  return adjust.length > 0 && facts.shared ? [put] : adjust;
}

/**
 * Sets only the owner, group and mode of a file whose content is externally managed. The file must already exist,
 * because Conn3x has no content to write.
 */
function setMetadataOnly(desired: Desired<FileSettings>, facts: FileFacts | null): readonly Operation[] {
  const { path } = desired;
  if (facts?.kind !== "file")
    return [
      refuseWrite(
        `${path} is no longer a file, and it cannot be recreated because its content is externally managed`,
      ),
    ];
  const change = planMetadataChange(desired, facts);
  if (change === undefined || !facts.shared) return adjustMetadata(path, desired, facts);
  // Another user may have chosen the content, so the file must not become a set-ID program.
  const mode = definiteValue(desired.mode);
  if (!facts.hidden && ((mode === undefined ? facts.mode : parseMode(mode)) & setIdBits) === 0) {
    const action = script`c3x_act() { ${change.at(raw('"$1"'))}; }`;
    return [quickScript(`set the owner and mode of ${path}`, changePinnedPath(path, action))];
  }
  return [
    refuseWrite(
      `${facts.writers?.reason ?? "other users can modify a parent directory"}, so the owner and mode of the private or set-ID file ${path} can only be set safely by rewriting it. Conn3x cannot rewrite the file because its content is externally managed`,
    ),
  ];
}

function refuseWrite(problem: string, cause?: FailureCause): Refusal {
  return {
    do: "refuse",
    code: "file-change-blocked",
    dependsOn: ["inputs"],
    summary: "Cannot write the file",
    detail: describePathConflict(problem, cause),
  };
}
