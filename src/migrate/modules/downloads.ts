/** @module Translates the modules that fetch files, archives and repositories, or send HTTP requests. */
import { call, type Expr, hcl, index, literal, literalValue, template } from "../expression/expr.ts";
import { conditional, equals, mapValue, not, orElse } from "../expression/logic.ts";
import { withNumbers } from "../expression/parameter-types.ts";
import type { ModuleTask, ModuleTranslator, StepDraft } from "./module-translator.ts";
import {
  dropParameters,
  hasSample,
  isPossible,
  isTrue,
  onlyIf,
  takeDefaults,
  takeNonEmpty,
  takeRequired,
} from "./parameters/choices.ts";
import {
  ownershipSettings,
  resolveDestination,
  symbolicModeStep,
  takeFileAttributes,
  takePath,
  takeWriteSettings,
} from "./parameters/file-attributes.ts";
import { quoteWords, sh } from "./parameters/shell-words.ts";
import { baseName, editOutline, joinList, outline, replaceAll, textIfSet } from "./parameters/strings.ts";

/** Takes `validate_certs`. Conn3x always verifies certificates. */
export function takeCertificateCheck(task: ModuleTask): void {
  if (isPossible(not(orElse(task.takeBool("validate_certs"), true))))
    task.differ("verification-kept", "The server's certificate is verified.");
}

const isUrl = (task: ModuleTask, value: Expr): boolean =>
  outline(value).includes("://") || hasSample(task, value, /:\/\//);

const getUrl: ModuleTranslator = {
  names: ["get_url"],
  becomes: "`download`",
  translate(task) {
    takeCertificateCheck(task);
    dropParameters(task, "timeout", "tmp_dest", "http_agent", "force_basic_auth");
    takeDefaults(task, { use_proxy: true });
    if (isPossible(isTrue(task.takeBool("force")))) task.differ("download-once");
    const url = takeRequired(task, "url");
    const path = resolveDestination(
      task,
      takePath(task, "dest"),
      editOutline(url, (text) => text.replace(/\?[^\0]*$/, "")),
    );
    const digest = takeNonEmpty(task, "sha256sum");
    const checksum =
      takeNonEmpty(task, "checksum") ?? (digest && mapValue(digest, (hex) => template("sha256:", hex)));
    if (
      !/^sha256:[^/]*$/.test(checksum ? outline(checksum) : "") &&
      !hasSample(task, checksum, /^sha256:\w+$/)
    )
      task.differ("first-apply-repeats", "Add a SHA-256 checksum to adopt the existing file.");
    const [user, password] = [
      task.takeString("url_username", "username"),
      task.takeString("url_password", "password"),
    ];
    const attributes = takeFileAttributes(task);
    const settings = {
      path,
      url,
      ...(checksum && isUrl(task, checksum)
        ? { checksum_url: replaceAll(checksum, /^(?:md5|sha\d+):/, "") }
        : { checksum }),
      headers: task.take("headers"),
      authorization:
        user &&
        mapValue(user, (name) =>
          template("Basic ", call("string", "base64encode", template(name, ":", orElse(password, "")))),
        ),
      ...ownershipSettings(attributes),
      ...takeWriteSettings(task),
    };
    return [
      { kind: "download", settings, needsParent: path, result: () => ({ dest: path, url }) },
      ...symbolicModeStep(path, attributes),
    ];
  },
};

const unarchive: ModuleTranslator = {
  names: ["unarchive"],
  becomes: "`archive`. An archive on the host with `creates` becomes a `command`.",
  translate(task) {
    takeCertificateCheck(task);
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
    const options = task.takeList("extra_opts");
    const attributes = takeFileAttributes(task);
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
    task.differ(
      "extracted-files",
      attributes.mode || attributes.symbolicMode ? "The translation leaves out mode." : undefined,
    );
    task.differ("first-apply-repeats");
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
    };
    return [
      {
        kind: "archive",
        settings,
        key: src,
        needsParent: template(path, "/."),
        result: () => ({ dest: path }),
      },
    ];
  },
};

const uri: ModuleTranslator = {
  names: ["uri"],
  becomes: "`wait_for`, for a GET request that checks the status. Other requests are manual.",
  translate(task): readonly StepDraft[] {
    takeCertificateCheck(task);
    takeDefaults(task, { method: "GET" });
    task.ignore("return_content", "follow_redirects");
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
    });
    dropParameters(task, "single_branch");
    const url = takeRequired(task, "repo", "name");
    const acceptsKey = [task.takeBool("accept_hostkey"), task.takeBool("accept_newhostkey")].some((one) =>
      isPossible(isTrue(one)),
    );
    if (acceptsKey && !/^https?:/.test(outline(url)))
      task.differ("verification-kept", "The server must be listed in a known_hosts file.");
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
