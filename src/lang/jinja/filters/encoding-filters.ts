/** @module The filters that convert to and from JSON, YAML, Base64 and URLs, and those that compute hashes. */
import { createHash, hash } from "node:crypto";
import { readJson } from "../formats/read-json.ts";
import { readYaml } from "../formats/read-yaml.ts";
import { escapeUnit, writeJson } from "../formats/write-json.ts";
import { writeYaml } from "../formats/write-yaml.ts";
import { joinStrings, spend } from "../python/budget.ts";
import { collectEntries } from "../python/container-methods.ts";
import { type BuiltinTable, defineBuiltin, noKeywords } from "../python/define-builtin.ts";
import { fail, failUnsupported } from "../python/marker.ts";
import { recordMarkup } from "../python/markup.ts";
import { repeat } from "../python/operators.ts";
import { toText } from "../python/to-text.ts";
import {
  asIndex,
  asString,
  type Builtin,
  type Dict,
  isScalar,
  isTruthy,
  iterate,
  type Value,
} from "../python/value.ts";
import { passwordHash } from "./password-hash.ts";

function toJson(value: Value, indent: Value, sortKeys: Value, ensureAscii: Value, separators: Value): string {
  const [itemSeparator, keySeparator] =
    separators === null ? [indent === null ? ", " : ",", ": "] : iterate(separators).map(asString);
  return writeJson(value, {
    indent: indent === null ? undefined : typeof indent === "string" ? indent : repeat(" ", asIndex(indent)),
    itemSeparator: itemSeparator ?? "",
    keySeparator: keySeparator ?? fail('"separators" must have two items.'),
    sortsKeys: isTruthy(sortKeys),
    isAscii: isTruthy(ensureAscii),
  });
}

const defineYamlFilter = (defaultIndent: bigint, defaultFlow: Value): Builtin => {
  const filter = defineBuiltin(
    "a indent? width? default_flow_style? sort_keys? explicit_start? explicit_end?",
    (
      value,
      indent = defaultIndent,
      width = null,
      flow = defaultFlow,
      sortKeys = true,
      start = false,
      end = false,
    ) =>
      writeYaml(value, {
        indent: asIndex(indent ?? 2n),
        width: asIndex(width ?? 80n),
        isFlow: flow === null ? undefined : isTruthy(flow),
        sortsKeys: isTruthy(sortKeys),
        hasStartMarker: isTruthy(start),
        hasEndMarker: isTruthy(end),
      }),
  );
  // Ansible ignores further positional arguments.
  return (args, keywords) => filter(args.slice(0, defaultFlow === null ? 1 : 2), keywords);
};

const algorithms = /^(md5|sha(1|224|256|384|512)|sha3_(224|256|384|512)|blake2[bs])$/;

function computeHash(value: Value, type: Value = "sha1"): string {
  const name = asString(type).toLowerCase();
  if (!algorithms.test(name)) failUnsupported("This hash algorithm");
  const algorithm = { blake2b: "blake2b512", blake2s: "blake2s256" }[name] ?? name.replace("_", "-");
  return hash(algorithm, toText(value));
}

function getEncoding(name: Value): "utf-8" | "utf-16le" {
  const match =
    /^utf[-_]?(8|16[-_]?le)$/i.exec(asString(name)) ??
    failUnsupported("An encoding other than utf-8 and utf-16-le");
  return match[1] === "8" ? "utf-8" : "utf-16le";
}

function decodeBase64(value: Value, encoding: Value = "utf-8", isUrlSafe: Value = false): string {
  const standard = isTruthy(isUrlSafe)
    ? toText(value).replaceAll("-", "+").replaceAll("_", "/")
    : toText(value);
  const text = standard.replace(/[^A-Za-z\d+/=]/g, "");
  const [, data = "", padding = ""] = /^([^=]*)(=*)$/.exec(text) ?? fail("The string is not valid Base64.");
  if (data.length % 4 === 1 || padding.length < (4 - (data.length % 4)) % 4)
    fail("The string is not valid Base64.");
  const decoder = new TextDecoder(getEncoding(encoding), { fatal: true, ignoreBOM: true });
  try {
    return decoder.decode(Buffer.from(data, "base64"));
  } catch {
    return failUnsupported("Decoding Base64 to binary data");
  }
}

function quoteUrl(value: Value, isQuery: boolean): string {
  const text = toText(value).replace(isQuery ? /[^\w.~-]+/g : /[^\w.~/-]+/g, (part) => {
    spend(8 + part.length);
    return Buffer.from(part).toString("hex").toUpperCase().replace(/../g, "%$&");
  });
  return isQuery ? text.replaceAll("%20", "+") : text;
}

function splitUrl(url: string): Dict {
  if (/[^!-~]/.test(url)) failUnsupported("Splitting a URL with spaces or characters outside ASCII");
  const [, scheme = "", netloc = "", path = "", query = "", fragment = ""] =
    /^(?:([a-z][a-z\d+.-]*):)?(?:\/\/([^/?#]*))?([^?#]*)(?:\?([^#]*))?(?:#(.*))?$/i.exec(url)!;
  const at = netloc.lastIndexOf("@");
  const [, username = null, password = null] = at < 0 ? [] : /^([^:]*)(?::(.*))?$/.exec(netloc.slice(0, at))!;
  const [, address, name, port] =
    /^(?:\[([\da-f:.]+)\]|([^:[\]%]*))(?::(\d*))?$/i.exec(netloc.slice(at + 1)) ??
    fail("The URL has an invalid host or port.");
  if (Number(port) > 65535) fail("The URL has an invalid host or port.");
  const hostname = (address ?? name)?.toLowerCase() || null;
  return new Map(
    Object.entries({
      fragment,
      hostname,
      netloc,
      password,
      path,
      port: port ? BigInt(port) : null,
      query,
      scheme: scheme.toLowerCase(),
      username,
    }),
  );
}

export const encodingFilters: BuiltinTable = {
  b64decode: defineBuiltin("string encoding? urlsafe?", decodeBase64),
  b64encode: defineBuiltin("string encoding? urlsafe?", (value, encoding = "utf-8", isUrlSafe = false) => {
    const text = Buffer.from(toText(value), getEncoding(encoding)).toString("base64");
    return isTruthy(isUrlSafe) ? text.replaceAll("+", "-").replaceAll("/", "_") : text;
  }),
  checksum: defineBuiltin("data", computeHash),
  from_json: defineBuiltin("a", (text) => readJson(asString(text))),
  from_yaml: defineBuiltin("data", (text) => {
    const documents = typeof text === "string" ? readYaml(text) : [text];
    return documents.length > 1 ? fail("The string has several YAML documents.") : (documents[0] ?? null);
  }),
  from_yaml_all: defineBuiltin("data", (text) => (typeof text === "string" ? readYaml(text) : (text ?? []))),
  hash: defineBuiltin("data hashtype?", computeHash),
  md5: defineBuiltin("data", (value) => computeHash(value, "md5")),
  password_hash: passwordHash,
  sha1: defineBuiltin("data", computeHash),
  to_json: (args, keywords) =>
    args.length > 1 ? failUnsupported('A positional argument of "to_json"') : toPlainJson(args, keywords),
  to_nice_json: defineBuiltin(
    "a indent? sort_keys? ensure_ascii? separators?",
    (value, indent = 4n, sortKeys = true, ensureAscii = true) =>
      toJson(value, indent, sortKeys, ensureAscii, [",", ": "]),
  ),
  to_nice_yaml: defineYamlFilter(4n, false),
  to_uuid: defineBuiltin("string namespace?", (value, namespace = "361E6D51-FAEC-444A-9079-341386DA8E2E") => {
    const hex = asString(namespace).replaceAll("-", "");
    if (!/^[\da-f]{32}$/i.test(hex)) fail("The namespace is not a UUID.");
    const bytes = createHash("sha1").update(Buffer.from(hex, "hex")).update(toText(value)).digest();
    // RFC 9562 sets the version to 5 and the variant to binary 10.
    bytes[6] = (bytes[6]! & 0x0f) | 0x50;
    bytes[8] = (bytes[8]! & 0x3f) | 0x80;
    return bytes.toString("hex", 0, 16).replace(/(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
  }),
  to_yaml: defineYamlFilter(2n, null),
  tojson: defineBuiltin("value indent?", (value, indent = null) =>
    recordMarkup(toJson(value, indent, true, true, null).replace(/[<>&']/g, escapeUnit)),
  ),
  urldecode: defineBuiltin("string", (text) =>
    asString(text)
      .replaceAll("+", " ")
      .replace(/(%[\da-f]{2})+/gi, (part) => Buffer.from(part.replaceAll("%", ""), "hex").toString()),
  ),
  urlencode: defineBuiltin("value", (value) => {
    if (isScalar(value)) return quoteUrl(value, false);
    return joinStrings(
      collectEntries([value], noKeywords).map(
        ([key, item]) => `${quoteUrl(key, true)}=${quoteUrl(item, true)}`,
      ),
      "&",
    );
  }),
  urlsplit: defineBuiltin("value query?", (url, query = "") => {
    const parts = splitUrl(asString(url));
    if (!isTruthy(query)) return parts;
    return parts.has(asString(query)) ? parts.get(asString(query))! : fail("A URL has no such part.");
  }),
};

const toPlainJson = defineBuiltin(
  "a indent? sort_keys? ensure_ascii? separators?",
  (value, indent = null, sortKeys = false, ensureAscii = true, separators = null) =>
    toJson(value, indent, sortKeys, ensureAscii, separators),
);
