/** @module Translates the modules that fetch files, archives and repositories, or send HTTP requests. */
import { call, type Expr, hcl, index, literal, literalValue, object, template } from "../expression/expr.ts";
import { and, conditional, equals, mapValue, not, orElse } from "../expression/logic.ts";
import { withNumbers } from "../expression/parameter-types.ts";
import type { ModuleTask, ModuleTranslator, StepDraft } from "./module-translator.ts";
import {
  forbid,
  hasSample,
  isSet,
  isTrue,
  onlyIf,
  restrict,
  takeDefaults,
  takeNonEmpty,
  takeRequired,
  takeSecurityChecks,
} from "./parameters/choices.ts";
import { writeToDestination } from "./parameters/destination.ts";
import {
  ownershipSettings,
  symbolicModeStep,
  takeFileAttributes,
  takePath,
  takeWriteSettings,
} from "./parameters/file-attributes.ts";
import { quoteWords, sh } from "./parameters/shell-words.ts";
import { baseName, editOutline, joinList, outline, replaceAll, textIfSet } from "./parameters/strings.ts";

/** Takes `validate_certs`, which matters only if the task downloads something. Conn3x always verifies certificates. */
export function takeCertificateCheck(task: ModuleTask, downloads = true): void {
  if (!downloads) task.take("validate_certs");
  else
    takeSecurityChecks(
      task,
      false,
      ["validate_certs"],
      "Make the host trust the server's certificate, and remove the parameter.",
    );
}

const isUrl = (task: ModuleTask, value: Expr): boolean =>
  outline(value).includes("://") || hasSample(task, value, /:\/\//);

function takeHeaders(task: ModuleTask): Expr | undefined {
  const headers = task.take("headers");
  const agent = task.takeString("http_agent");
  if (agent === undefined) return headers;
  const agentHeader = mapValue(agent, (name) => object({ "User-Agent": name }));
  return headers ? call("map", "merge", agentHeader, headers) : agentHeader;
}

const getUrl: ModuleTranslator = {
  names: ["get_url"],
  becomes: "`download`",
  translate(task) {
    takeCertificateCheck(task);
    takeDefaults(task, { use_proxy: true });
    const url = takeRequired(task, "url");
    const dest = takePath(task, "dest");
    const digest = takeNonEmpty(task, "sha256sum");
    const checksum =
      takeNonEmpty(task, "checksum") ?? (digest && mapValue(digest, (hex) => template("sha256:", hex)));
    if (
      !/^sha256:[^/]*$/.test(checksum ? outline(checksum) : "") &&
      !hasSample(task, checksum, /^sha256:\w+$/)
    )
      task.differ("first-apply-repeats", "Add a SHA-256 checksum to adopt the existing file.");
    const isPinned = checksum && !isUrl(task, checksum) ? isSet(checksum) : literal(false);
    forbid(
      task,
      and(isTrue(task.takeBool("force")), not(isPinned)),
      "With force, Ansible downloads the file in every run. A download step needs a checksum or triggers to notice a new version.",
    );
    const [user, password] = [
      task.takeString("url_username", "username"),
      task.takeString("url_password", "password"),
    ];
    const attributes = takeFileAttributes(task);
    const settings = {
      url,
      ...(checksum && isUrl(task, checksum)
        ? { checksum_url: replaceAll(checksum, /^(?:md5|sha\d+):/, "") }
        : { checksum }),
      headers: takeHeaders(task),
      authorization:
        user &&
        mapValue(user, (name) =>
          template("Basic ", call("string", "base64encode", template(name, ":", orElse(password, "")))),
        ),
      ...ownershipSettings(attributes),
      ...takeWriteSettings(task),
    };
    const source = editOutline(url, (text) => text.replace(/\?[^\0]*$/, ""));
    return writeToDestination(task, dest, source, (path) => [
      {
        kind: "download",
        settings: { path, ...settings },
        needsParent: path,
        result: () => ({ dest: path, url }),
      },
      ...symbolicModeStep(path, attributes),
    ]);
  },
};

const unarchive: ModuleTranslator = {
  names: ["unarchive"],
  becomes:
    "`archive`, or a `command` for an archive on the host with `creates`. A task with `mode` is manual.",
  translate(task) {
    const [src, path, creates] = [
      takeRequired(task, "src"),
      takePath(task, "dest"),
      task.takeString("creates"),
    ];
    const isRemote = literalValue(
      orElse(task.takeBool("remote_src"), not(orElse(task.takeBool("copy"), true))),
    );
    if (isRemote === undefined)
      task.manual("The parameter remote_src is computed. Write an archive step with source or host_source.");
    takeCertificateCheck(task, isUrl(task, src));
    const options = task.takeList("extra_opts");
    const attributes = takeFileAttributes(task);
    forbid(
      task,
      isSet(attributes.mode ?? attributes.symbolicMode),
      "An archive step keeps the modes from the archive, so it cannot apply mode.",
    );
    const [include, exclude] = [task.takeList("include"), task.takeList("exclude")];
    if (
      creates &&
      isRemote &&
      !isUrl(task, src) &&
      !include &&
      !exclude &&
      !Object.values(attributes).some(Boolean)
    ) {
      const extra = { raw: textIfSet(options, (all) => template(" ", quoteWords(all))) };
      const run = sh`if unzip -tqq ${src} >/dev/null 2>&1; then unzip -oq${extra} ${src} -d ${path}; else tar -x -C ${path}${extra} -f ${src}; fi`;
      return [{ kind: "command", settings: { run, creates }, key: src }];
    }
    const strip = options && /^--strip(?:-components)?[= ](\d+)$/.exec(outline(joinList(" ", options)))?.[1];
    if (options && strip === undefined)
      task.manual("Of extra_opts, only --strip-components is supported. Write the archive step by hand.");
    task.differ("extracted-files");
    if (creates === undefined) task.differ("first-apply-repeats");
    const origin = !isRemote
      ? { source: task.findFile(src).path }
      : isUrl(task, src)
        ? { url: src }
        : { host_source: src };
    const name = replaceAll(baseName(src), /[^\w.-]/, "_");
    const settings = {
      path,
      name,
      ...origin,
      strip: strip === undefined ? undefined : Number(strip),
      include,
      exclude,
      owner: attributes.owner,
      group: attributes.group,
      chown_existing: (attributes.owner ?? attributes.group) && true,
    };
    const needsParent = template(path, "/.");
    const draft = { kind: "archive", settings, key: src, result: () => ({ dest: path }) };
    if (creates === undefined) return [{ ...draft, needsParent }];
    forbid(task, not(isSet(creates)), "The parameter creates may be omitted.");
    // The two steps of a loop need the same keys, which only positions guarantee.
    const isOrdered = task.dependsOnItem(creates);
    const marker = { path: creates, follow: true };
    return [
      { kind: "stat", suffix: "existing", settings: marker, key: src, needsParent, isOrdered },
      { ...draft, isOrdered, whenRead: (stat) => equals(index(stat, "exists"), false) },
    ];
  },
};

const uri: ModuleTranslator = {
  names: ["uri"],
  becomes: "`wait_for`, for a GET request that checks the status. Other requests are manual.",
  translate(task): readonly StepDraft[] {
    takeCertificateCheck(task);
    takeDefaults(task, { method: "GET" });
    restrict(task, "follow_redirects", task.takeString("follow_redirects"), ["none", "no", "False"]);
    task.differ(
      "check-once",
      "Redirects are not followed, and the request is repeated until it succeeds or times out.",
    );
    const listed = task.takeList("status_code");
    const codes = listed && withNumbers(listed);
    const only =
      codes === undefined
        ? literal(200)
        : codes.shape?.kind === "list" && codes.shape.items.length === 1
          ? index(codes, 0)
          : undefined;
    const settings = {
      http: takeRequired(task, "url"),
      http_status: codes,
      timeout: orElse(task.take("timeout"), 30),
    };
    return [
      {
        kind: "wait_for",
        settings,
        key: settings.http,
        result: () => (only ? { status: hcl("number")`tonumber(${only})` } : {}),
      },
    ];
  },
};

const git: ModuleTranslator = {
  names: ["git"],
  becomes: "`git`",
  translate(task) {
    takeDefaults(task, {
      remote: "origin",
      clone: true,
      bare: false,
      track_submodules: false,
      verify_commit: false,
      single_branch: false,
    });
    const url = takeRequired(task, "repo", "name");
    const keyOptions = ["accept_hostkey", "accept_newhostkey"];
    const isHttp = /^https?:/.test(outline(url)) || hasSample(task, url, /^https?:/);
    // A server for HTTP has no host key.
    if (isHttp) task.take(...keyOptions);
    else
      takeSecurityChecks(
        task,
        true,
        keyOptions,
        "Add the server's key with a known_host step, and remove the parameter.",
      );
    const version = task.takeString("version");
    const settings = {
      path: takePath(task, "dest"),
      url,
      ref: version && conditional(equals(version, "HEAD"), null, version),
      update: task.takeBool("update"),
      depth: task.take("depth"),
      submodules: task.takeBool("recursive"),
      local_changes: onlyIf(isTrue(task.takeBool("force")), "discard"),
      ssh_key_file: task.takeString("key_file"),
    };
    return [{ kind: "git", settings, result: (step) => ({ after: index(step, "commit") }) }];
  },
};

export const downloadTranslators: readonly ModuleTranslator[] = [getUrl, unarchive, uri, git];
