/** @module Chooses the steps that reproduce a file. */
import { isUtf8 } from "node:buffer";
import { posix } from "node:path";
import type { PathMetadata, SurveyedFile } from "../survey/index.ts";
import { formatMode } from "../values/file-mode.ts";
import type { SecretLocator, SecretRange } from "../values/secrets/locate-secrets.ts";
import { UniqueNames } from "../values/unique-names.ts";
import { parseUnitPath } from "./assign-service.ts";
import type { CapturedStep, Omission, Secret } from "./capture.ts";
import { deriveLineEdits, getLineKey } from "./derive-line-edits.ts";
import { describePath, toIdentifier } from "./names.ts";

/** A step for a file. Its ID and name default to those of the path. */
export type FileStep = Pick<CapturedStep, "kind" | "settings"> &
  Partial<Pick<CapturedStep, "id" | "name" | "notify">>;

/** Sudo rules and cron tables are private by their mode, but are configuration. They are searched like public files. */
const privateConfiguration = /^\/etc\/(?:sudoers$|sudoers\.d\/|crontab$|cron\.\w+\/)/;

/** The names of files that consist of secrets, which need not have a recognisable form. */
const secretFileName =
  /(?:^|[._-])(?:(?:ht|pg)?pass(?:wd|words?|phrase)?|pw|secrets?|tokens?|credentials?|creds|netrc|htdigest|userlist|key|psk)(?:\.(?:txt|bak|old))?$|^\.?ht(?:passwd|digest)/i;

/** The user supplies each secret of a template separately. A file with more of them is easier to supply whole. */
const maximumTemplateSecrets = 25;

export const unreadReason = "These files are too large, or could not be read or parsed.";

const publicKeyring = /\/(?:keyrings|trusted\.gpg\.d|rpm-gpg)\/[^/]+$|^\/etc\/apt\/trusted\.gpg$/;

/** Returns the content as a string, unless it is binary or HCL would normalise it. */
export function toLiteralText(content: Buffer | undefined): string | undefined {
  const text = content !== undefined && isUtf8(content) && !content.includes(0) ? String(content) : undefined;
  return text === text?.normalize("NFC") ? text : undefined;
}

/** Returns the mode, owner and group, without those that a new object gets by default. */
const getOwnership = ({ mode, owner, group }: PathMetadata, defaultMode?: number) => ({
  mode: mode === defaultMode ? undefined : formatMode(mode),
  owner: owner === "root" ? undefined : owner,
  group: group === "root" ? undefined : group,
});

const hasDefaultOwnership = (path: PathMetadata, defaultMode: number): boolean =>
  Object.values(getOwnership(path, defaultMode)).every((value) => value === undefined);

/** Returns the steps for a file, or the reason why it is not captured. */
export function captureFile(file: SurveyedFile, locator: SecretLocator): readonly FileStep[] | Omission {
  const { path, target, status } = file;
  const omit = (reason: string): Omission => ({ subject: path, reason });
  if (file.isMachineSpecific)
    return omit("These files describe one machine, and must not be copied to another one.");
  if (file.isExposedSecret && status === "permissions")
    return omit("Every user can read these files, although they should be private. Restrict their modes.");
  if (file.isPartlyManaged) {
    // Any other kind of step would conflict with the existing ones.
    const steps = captureContent(file, locator);
    const lines = typeof steps === "string" ? [] : steps.filter(({ kind }) => kind === "line");
    return lines.length > 0
      ? lines
      : omit("Existing steps edit these files, but do not account for all of their changes.");
  }
  if (status === "new" && /(?:~|\.(?:bak|old|orig|swp))$/.test(path))
    return omit("These files seem to be backups.");
  if (status === "deleted") return [{ kind: "absent", name: `no ${describePath(path)}`, settings: { path } }];
  if (target !== undefined)
    return [{ kind: "link", settings: { path, target, force: status === "changed" || undefined } }];
  const steps = status === "permissions" ? [setPermissions(file)] : captureContent(file, locator);
  if (typeof steps === "string")
    return omit(
      (file.mode & 0o111) === 0
        ? steps
        : "These programs are binary or too large. On a new host, a service that runs one fails to start until you add a `download` or `file` step for it before the service's step.",
    );
  if (file.capabilities === undefined) return steps;
  const [, names, flags] = /^(?:= )?([\w,]+)[=+]([eip]+)$/.exec(file.capabilities) ?? [];
  if (names === undefined) return omit("These files have capabilities that one step cannot express.");
  const settings = { path, capabilities: names.split(","), flags: flags === "ep" ? undefined : flags };
  return [...steps, { kind: "capabilities", name: `${describePath(path)} capabilities`, settings }];
}

const setPermissions = (file: SurveyedFile): FileStep => ({
  kind: "permissions",
  name: `${describePath(file.path)} permissions`,
  settings: { path: file.path, ...getOwnership(file) },
});

function captureContent(file: SurveyedFile, locator: SecretLocator): readonly FileStep[] | string {
  const { path, content } = file;
  if (content === undefined) return unreadReason;
  const isSecret =
    (file.isPrivate && !privateConfiguration.test(path)) ||
    (file.status === "new" &&
      secretFileName.test(posix.basename(path)) &&
      !publicKeyring.test(path) &&
      !path.startsWith("/etc/pam.d/") &&
      !/^(?:#!|-----BEGIN PGP PUBLIC)/.test(String(content)));
  if (isSecret && content.length > 0) return [hideFile(file, content)];
  const copy = { kind: "file", settings: { path, source: { content, path }, ...getOwnership(file, 0o644) } };
  if (content.includes(0))
    return publicKeyring.test(path)
      ? [copy]
      : "These files are binary, so they cannot be searched for secrets.";
  const [text, original] = [toLiteralText(content), toLiteralText(file.original)];
  const secrets = locator.locate(text ?? content.toString("latin1"), original);
  if (text === undefined) return [secrets.length > 0 ? hideFile(file, content) : copy];
  if (secrets.length > maximumTemplateSecrets || (secrets.length > 0 && text.includes("PRIVATE KEY")))
    return [hideFile(file, content)];
  const locales = path === "/etc/locale.gen" && secrets.length === 0 ? toLocales(text) : undefined;
  if (locales !== undefined) return locales;
  const edits = original === undefined ? undefined : toLineSteps(file, original, text, secrets);
  if (edits !== undefined)
    return [...edits, ...(hasDefaultOwnership(file, 0o644) ? [] : [setPermissions(file)])];
  return [secrets.length > 0 ? toTemplate(file, text, secrets) : (toSpecificKind(file, content) ?? copy)];
}

/** Returns the `line` steps that turn the stock content into the text, if there are few and each hides at most one secret. */
function toLineSteps(
  { path, isPartlyManaged }: SurveyedFile,
  original: string,
  text: string,
  ranges: readonly SecretRange[],
): readonly FileStep[] | undefined {
  const hidden = new Map(
    ranges.map(({ start, end }) => {
      const lines = text.slice(0, start).split("\n");
      const [before, value, after] = [
        lines.at(-1)!,
        text.slice(start, end),
        text.slice(end).split("\n", 1)[0]!,
      ];
      const name = `${describePath(path).replace(/\.\w+$/, "")} ${getLineKey(before) ?? "secret"}`;
      return [
        before + value + after,
        { secret: { name, value, path, place: `line ${lines.length}` }, before, after },
      ];
    }),
  );
  if (hidden.size < ranges.length || [...hidden.keys()].some((line) => line.includes("\n"))) return undefined;
  // The survey cannot replay a `secret_line`, so an existing step may already manage such a line.
  if (isPartlyManaged && hidden.size > 0) return undefined;
  const starts = new Map([...hidden].map(([line, { before }]) => [line, before]));
  return deriveLineEdits(original, text, starts)?.map((edit) => {
    const secret = hidden.get(edit.line);
    return {
      kind: "line",
      id: `${path} ${edit.regexp ?? edit.line}`,
      name: `${posix.basename(path)} ${edit.state ? "no" : ""} ${getLineKey(secret?.before ?? edit.line)?.replace(/(?<=[a-z])(?=[A-Z])/g, " ") ?? "line"}`,
      settings: { path, ...edit, ...(secret && { line: undefined, secret_line: secret }) },
    };
  });
}

/** Returns a step for each active line of locale.gen(5), if the name of each locale includes its character set. */
function toLocales(text: string): readonly FileStep[] | undefined {
  const names = (text.match(/^[ \t]*[^#\s].*/gm) ?? []).map(
    (line) => /^(\w+\.UTF-8) UTF-8 *$/.exec(line)?.[1],
  );
  return names.every((name) => name !== undefined)
    ? names.map((name) => ({
        kind: "locale",
        id: name,
        name: `locale ${name}`,
        settings: { name },
        notify: [],
      }))
    : undefined;
}

/** Checks whether a file has the sudo rules of cloud-init's users, which are often the emergency login. */
export const isCloudInitRule = (path: string): boolean => /^\/etc\/sudoers\.d\/.*cloud-init/.test(path);

/** Returns a step of the kind that is meant for the file, if that kind writes exactly the same file. */
function toSpecificKind(file: SurveyedFile, bytes: Buffer): FileStep | undefined {
  const { path } = file;
  if (bytes.at(-1) !== 0x0a) return undefined;
  const content = { content: bytes, path };
  const rule = /^\/etc\/sudoers\.d\/([\w-]+)$/.exec(path)?.[1];
  const on_remove = isCloudInitRule(path) ? "keep" : undefined;
  if (rule !== undefined && hasDefaultOwnership(file, 0o440))
    return { kind: "sudoers", name: `sudo ${rule}`, settings: { name: rule, content, on_remove } };
  const parsed = parseUnitPath(path);
  if (parsed === undefined || !hasDefaultOwnership(file, 0o644)) return undefined;
  const { unit, dropIn } = parsed;
  return {
    kind: "systemd_unit",
    name: `${unit} ${dropIn ?? ""}`,
    settings: { name: unit, drop_in: dropIn, content },
  };
}

/** Base64 keeps the exact bytes of a file, including the final line break that a shell would strip from a variable. */
function hideFile(file: SurveyedFile, content: Buffer): FileStep {
  const { path } = file;
  // A single word is usually a password, which must equal its uses in other files to share their variable.
  const [, word, after = ""] = /^([!-~]+)(\n?)$/.exec(content.toString("latin1")) ?? [];
  const secret = { name: describePath(path), value: word ?? content.toString("base64"), path };
  const settings = word
    ? { secret_content: { secret: { ...secret, place: "line 1" }, after } }
    : { secret_content: { secret }, secret_encoding: "base64" };
  return { kind: "file", settings: { path, ...settings, ...getOwnership(file) } };
}

/** Replaces the Base64 of a private file with its text, which an encrypted file can hold exactly and a user can review. */
export function withTextSecret(step: CapturedStep): CapturedStep {
  const { secret_content: content, secret_encoding: encoding, ...others } = step.settings;
  if (encoding === undefined) return step;
  const { secret } = content as { readonly secret: Secret };
  const value = toLiteralText(Buffer.from(secret.value, "base64"));
  // Editors drop a byte order mark.
  if (value === undefined || value.startsWith("\ufeff")) return step;
  return {
    ...step,
    settings: {
      ...others,
      secret_content: { secret: { ...secret, value, place: "the whole file as text" } },
    },
  };
}

function toTemplate(file: SurveyedFile, text: string, ranges: readonly SecretRange[]): FileStep {
  const { path } = file;
  const names = new UniqueNames(["for", "if", "in", "else", "endif", "endfor", "true", "false", "null"]);
  const secrets = new Map<string, readonly [string, Secret]>();
  const escapeTemplate = (literal: string) => literal.replace(/[$%](?=\{)/g, "$&$&");
  let [template, position] = ["", 0];
  for (const range of ranges) {
    let { start } = range;
    // A dollar sign before the interpolation would escape it.
    while (start > position && text[start - 1] === "$") start--;
    const value = text.slice(start, range.end);
    if (!secrets.has(value)) {
      const literal = text.slice(position, start);
      const key = /([A-Za-z][\w.-]{2,40})\W{1,20}$/.exec(
        literal.slice(literal.lastIndexOf("\n") + 1).slice(-80),
      )?.[1];
      const name = names.take(toIdentifier(key ?? "secret"));
      const place = `line ${text.slice(0, start).split("\n").length}`;
      secrets.set(value, [
        name,
        { name: `${describePath(path).replace(/\.\w+$/, "")} ${name}`, value, path, place },
      ]);
    }
    template += `${escapeTemplate(text.slice(position, start))}\${${secrets.get(value)![0]}}`;
    position = range.end;
  }
  const source = { content: Buffer.from(template + escapeTemplate(text.slice(position))), path };
  const vars = { secrets: Object.fromEntries(secrets.values()) };
  return { kind: "template", settings: { path, source, vars, secret: true, ...getOwnership(file) } };
}
