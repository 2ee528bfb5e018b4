/**
 * @module The scripts that make keys, requests and certificates: openssl-req(1), openssl-x509(1), x509v3_config(5). Private keys
 * reach openssl by pipes, and the host's `openssl.cnf` adds nothing.
 */
import { produceFile } from "../../../host/shell/put-script.ts";
import { lines, raw, type Script, script } from "../../../host/shell/script.ts";
import type { PlainObject } from "../../../values/plain.ts";
import { checkAuthorityFiles } from "../../framework/paths/owned-inputs.ts";
import { setting } from "../../framework/paths/settings.ts";
import { putRequest, writeOptionsOf } from "../../framework/text/write.ts";
import { printKey } from "./facts.ts";
import { keyAlgorithms, type Profile, profileOf } from "./profile.ts";

/** The key's file with the names that `file` has for its settings. */
export const keyFileOf = (object: PlainObject): PlainObject => ({
  path: object.key_path!,
  follow: true,
  mode: object.key_mode!,
  owner: object.key_owner!,
  group: object.key_group!,
});

export function generateKey(want: PlainObject): Script {
  const algorithm = keyAlgorithms[setting(want, "key_algorithm") ?? "ecdsa-p256"]!;
  const request = { mode: 0o600, ...putRequest(writeOptionsOf(keyFileOf(want))), parents: true };
  const isOursAlone = want.key_owner === null && want.key_mode === null;
  return produceFile(
    request,
    lines([
      ...(isOursAlone ? [refuseAmongOthers] : []),
      script`openssl genpkey -algorithm ${algorithm} >"$held"`,
    ]),
  );
}

/** {@link printKey} could not tell such a key from one that a user has moved there, and it would never be read or replaced. */
const refuseAmongOthers = script`[ -z "$c3x_shared" ] ||
  refuse 'other users can change its directory: set key_owner to the user whose directory it is, or choose another key_path'`;

/** Sets owner and mode by way of a new file, which is safe in the directories of users, too. */
export const rewriteKey = (want: PlainObject): Script =>
  produceFile(
    putRequest(writeOptionsOf(keyFileOf(want))),
    script`${printKey(String(want.key_path))} >"$held"`,
  );

/** Only RSA keys can encipher (RFC 8813): the script sets `C3X_ENCIPHER` for them. */
function configuration({ subject, names, isCa, usages }: Profile): string {
  const extensions = [
    `basicConstraints = critical, CA:${isCa ? "TRUE" : "FALSE"}`,
    `keyUsage = critical, digitalSignature${isCa ? ", keyCertSign, cRLSign" : "$ENV::C3X_ENCIPHER"}`,
    ...(usages.length === 0 ? [] : [`extendedKeyUsage = ${usages.join(", ")}`]),
    ...(names.length === 0 ? [] : [`subjectAltName = ${names.join(", ")}`]),
  ];
  return [
    ...["[req]", "prompt = no", "utf8 = yes", "string_mask = utf8only", "distinguished_name = subject"],
    ...["[subject]", ...subject.map(([name, value]) => `${name} = ${value.replace(/["'#$\\`]/g, "\\$&")}`)],
    ...["[requested]", ...extensions],
    ...["[issued]", ...extensions, "subjectKeyIdentifier = hash", "authorityKeyIdentifier = keyid"],
  ].join("\n");
}

/** For the request of somebody else, a throw-away key signs our subject; the certificate gets their public key all the same. */
function keyPair(want: PlainObject): Script {
  if (typeof want.csr !== "string")
    return script`key=$(${printKey(String(want.key_path))}) || exit
printf '%s\n' "$key" | openssl pkey -passin pass: -pubout -out public 2>/dev/null ||
  { echo 'the file at key_path is no private key, or has a passphrase. It is never replaced: remove it to get a new one' >&2; exit 1; }`;
  return script`case $(printf %s ${want.csr} | openssl req -verify -noout -pubkey -out public 2>&1) in
  *'verify OK'*) ;;
  *) echo 'csr is damaged: its signature does not verify' >&2; exit 1 ;;
esac
key=$(openssl genpkey -algorithm ${keyAlgorithms["ecdsa-p256"]!}) || exit`;
}

function sign(want: PlainObject, { validDays }: Profile, authorityPem: string): Script {
  const x509 = script`openssl x509 -req -in request -passin pass: -days ${validDays} -set_serial "0x$(openssl rand -hex 16)" -extfile config -extensions issued`;
  if (want.ca_path === null) return script`printf '%s\n' "$key" | ${x509} -signkey /dev/stdin`;
  const authority = [String(want.ca_path), String(want.ca_key_path)];
  return script`${checkAuthorityFiles(authority, setting(want, "key_owner"))} || exit
printf %s ${authorityPem} >authority && key=$(${printKey(String(want.ca_key_path))}) &&
printf '%s\n' "$key" | ${x509} -force_pubkey public -CA authority -CAkey /dev/stdin`;
}

export function issue(want: PlainObject, authorityPem: string): Script {
  const profile = profileOf(want);
  return produceFile(
    { path: String(want.path), follow: false, parents: true },
    lines([
      script`exec >"$held"
scratch=$(mktemp -d) && cd "$scratch" || exit
trap 'rm -rf -- "$scratch"' EXIT
printf '%s\n' ${configuration(profile)} >config || exit`,
      keyPair(want),
      script`case $(openssl pkey -pubin -in public -noout -text) in *Modulus*) C3X_ENCIPHER=', keyEncipherment' ;; *) C3X_ENCIPHER= ;; esac
export C3X_ENCIPHER
printf '%s\n' "$key" | openssl req -new -config config -reqexts requested -key /dev/stdin -out request || exit`,
      want.request === true ? raw("cat request") : sign(want, profile, authorityPem),
    ]),
  );
}
