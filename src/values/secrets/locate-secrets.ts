/**
 * @module Finds the parts of a host's text that look like secrets. A missed secret would be committed to a repository, so
 * this search adds broader patterns to those of the analyzers, and dismisses fewer values.
 */
import { secretPatterns, secretWord } from "./secret-patterns.ts";

/** The position of a secret in a string. `end` is exclusive. */
export interface SecretRange {
  readonly start: number;
  readonly end: number;
}

const secretName = String.raw`(?:${secretWord}|(?<!by|proxy_?|cgi_|wsgi_|grpc_|memcached_|first_)pass|pwd|(?:root|bind|[_.-]|\b)pw|psk|salt|credentials?|(?:ro|rw)community6?|(?:access|private|auth|licen[cs]e|encryption|signing|master|app|shared|account)[_.-]?key)(?:[_.-]?(?:hash|value|\d))?`;
const quoted = String.raw`"(?:[^"\\\n]|\\.){1,4000}"|'[^'\n]{1,4000}'`;
const word = String.raw`(${quoted}|[^\s"']{1,4000})`;
/** An unquoted value can contain any character, so it extends to the end of the line. */
const restOfLine = String.raw`(${quoted}|\S[^\r\n]{0,4000})`;
const settingName = String.raw`[\w.$-]{0,60}${secretName}`;

/** If a pattern has capture groups, the last one is the secret. Otherwise, the entire match is. */
const patterns = [
  ...secretPatterns.map(([, { source, flags }]) => new RegExp(source, `${flags}d`)),
  ...[
    String.raw`-----BEGIN [\w ]{0,30}(?:PRIVATE KEY|Static key)[\w ]{0,10}-----(?:[^-]|-(?!----)){0,20000}(?:-----END [\w ]{1,50}-----)?`,
    // crypt(5), Apache, OpenLDAP, PostgreSQL, MySQL and GRUB.
    String.raw`(?:\$(?:[1567y]|2[abxy]?|gy|apr1|argon2\w{1,2}|pbkdf2[\w-]{0,9})\$[\w./=,+-]{1,99}\$|\{(?:S?SHA\d{0,3}|S?MD5|CRYPT)\}|SCRAM-SHA-256\$|grub\.pbkdf2\.)[\w./+=$:,-]{8,500}`,
    String.raw`\beyJ[\w-]{8,2000}\.[\w-]{8,4000}\.[\w-]{0,2000}`,
    String.raw`://[^\s/:@"']{0,200}:((?:(?!://)[^\s"']){1,500})@[\w[]`,
    String.raw`https?://([^\s/:@"']{12,500})@`,
    String.raw`(?:hooks\.slack\.com/services|/webhooks?|hc-ping\.com)/([\w/-]{12,500})`,
    String.raw`\b(?:Bearer|Authorization["':= ]{1,5}Basic) ([\w.~+/=-]{12,4000})`,
    String.raw`^[ \t#;/-]{0,40}(?:export |Environment=)?(?:${settingName}|["']${settingName}["'])[ \t]{0,40}(?:=>?|:)[ \t]{0,40}${restOfLine}`,
    String.raw`"${settingName}=([^"\n]{1,4000})"`,
    String.raw`^[ \t]{0,40}(?:set )?${settingName}[ \t]{1,40}(?![=:])${restOfLine}`,
    String.raw`(?=${secretName})(?<!no|/|\$\{?\w{0,40})${secretName}\\?["']?\]?[ \t]{0,40}(?:=>?|:(?=[ \t"']))[ \t]{0,40}${word}`,
    String.raw`\( ?["']\w{0,40}(?:${secretName}|_key)["'], {0,20}(${quoted})`,
    // Many settings that end in "key" are not secrets, so the value must also be long and contain a digit.
    String.raw`key(?<!pub(?:lic)?_?key|gpg_?key)["']?[ \t]{0,40}(?:=>?|:)[ \t]{0,40}(?=["']?[^\s"']{12})(?=\S{0,40}\d)(?!["']?(?:https?:|ssh-))${word}`,
    String.raw`(?:[ \t]--[\w-]{0,40}${secretName}|\b(?:SetEnv|fastcgi_param|env) \w{0,40}${secretName}|\bredis-cli\b[^\n|;&]{0,200}? -a|\bldap\w{1,9} [^\n|;&]{0,200}?-w|\bstats auth|\binsecure-password)[ \t]{1,9}(?!-)${word}`,
    String.raw`<[\w-]{0,40}${secretName}>([^<\n]{1,500})</`,
    String.raw`\w:([^\s"']{1,500})["']? ?\| ?(?:sudo )?chpasswd`,
    // A value that starts on the next line: the block scalars of YAML, and the multi-line strings of TOML.
    String.raw`^([ \t]{0,40})${settingName}: {0,9}(?:[|>][+-]?|(?=\r?\n +[^\s#:-][^\s:]{0,500}$))\r?\n\1[ \t]{1,40}(\S.{0,4000}(?:\r?\n\1[ \t].{0,4000}){0,200})`,
    String.raw`${secretName} ?= ?"""\s{0,9}([^]{1,4000}?)"""`,
    // The name and the value are two settings, as in Kubernetes and .NET.
    String.raw`\b(?:name|key)(?:: |=)["']?${settingName}["']?\s{1,40}value(?:: |=)${word}`,
    // A keyword inside a line: BIND, strongSwan, Monit, netrc, Docker, Net-SNMP and Redis.
    String.raw`(?:\b(?:secret|password)|: (?:PSK|EAP|XAUTH|NTLM)|"auth":) {0,9}("[^\s"][^"\n]{0,500}")`,
    String.raw`^[^#\n]{0,200}?\b(?:user(?:name)?|login) \S{1,99}\s{1,40}password[ \t]{1,9}(?![=:])${word}`,
    String.raw`^[ \t]{0,40}(?:createUser (?:-e \S{1,99} )?\S{1,99} \S{1,9} |com2sec6? \S{1,99} \S{1,99} |allow [a-z][\w-]{4,40}:)(.{1,500})`,
    String.raw`^user \S{1,99} [^\n>]{0,200}>(\S{1,500})`,
    String.raw`(?:\b(?:(?:docker|podman) login|mongo\w{0,9}|ipmitool)(?= )[^\n|;&]{0,200}? -p (?!\d{1,5}\s)|\b(?:smbclient|lftp)(?= )[^\n|;&]{0,200}? -u ?[^\s%,]{1,99}[%,]| -pass(?:in|out)? pass:)${word}`,
    String.raw`\w:([^\s"':]{1,500})@(?:tcp|unix)\(`,
    String.raw`[?&](?:key|auth|sig)=([\w%.~+/-]{6,500})`,
  ].map((source) => new RegExp(source, "dgim")),
  // Environment variables often have a qualifier at the end, as in DB_PASSWORD_PROD.
  new RegExp(
    String.raw`(?<![\w{$])(?:[A-Z\d]{1,40}_){0,5}(?:PASSWORD|PASSWD|SECRET|TOKEN|API_KEY)_[A-Z\d_]{1,40}(?:=|: )${word}`,
    "dg",
  ),
];

/** Matches the values that are keywords, references, paths or placeholders. */
const harmlessValues = [
  /^(?:yes|no|on|off|true|false|none|null|always|never|enabled|disabled|\d{1,5}|[x*.]*|[{[|>=]|""?|'')[,;]?(?:\s+#.*)?$/i,
  // pam.conf(5) and nsswitch.conf(5).
  /^(?:required|requisite|sufficient|optional|include|substack|\[\w+=.*\]|files|compat|cache|ldap|sss|systemd|winbind)(?:\s|$)/,
  /^(?:\\?\$(?:[{(]|\d\b|[A-Z_]+\d?\b|[a-z_]+\b)|\{\{|%[{(]|%\w$|`|<[\w -]+>$|(?:env|file|vault):|process\.env|os\.environ|[\w.]+\(["'])/,
  /^(?:(?:\w+:)?\/(?:etc|var|usr|run|home|opt|srv|tmp|root|dev|s?bin|lib|proc|mnt)\/|~\/|\.\.?\/)/,
];

/** Matches data that looks random but is public: certificates, public keys, moduli(5), checksums and the IDs of file systems. */
const publicData =
  /-----BEGIN (?![\w ]{0,30}(?:PRIVATE|Static))[\w ]{1,40}-----(?:[\w\s+/=:.,()]|-(?!----)){0,200000}-----END |\b(?:ssh|ecdsa|sk)-[\w@.-]{1,60} AAAA[\w+/=]+|\b\d{14}(?: \d{1,5}){5} [\dA-F]{256,}|(?:uuid|public_?key|fingerprint|checksum|signed-by|sha\d{1,3}(?:sum)?)[ \t"':=/]{1,9}[\w+/=-]+/gi;

/** Checks whether a word is hexadecimal, or changes between digits and letter cases more often than a name does. */
function looksRandom(text: string): boolean {
  if (/[\da-f]{32}|[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/i.test(text))
    return /\d/.test(text) && /[a-f]/i.test(text);
  return [text, ...(text.match(/[A-Za-z\d]{16,}/g) ?? [])].some(
    (part) => (part.match(/[a-z](?=[A-Z\d])|[A-Z](?=\d)|\d(?=[A-Za-z])/g) ?? []).length >= part.length * 0.27,
  );
}

function listMatches(text: string): readonly SecretRange[] {
  const named = patterns.flatMap((pattern) =>
    [...text.matchAll(pattern)].flatMap((match) => {
      const [[start, end], value] = [match.indices!.at(-1)!, match.at(-1)!];
      if (match.length === 1) return [{ start, end }];
      const margin = /^(["']).*\1$/.test(value) ? 1 : 0;
      const inner = text.slice(start + margin, end - margin).trimEnd();
      // Single quotes keep a shell or PHP from expanding a variable.
      if (!/^'\$\w/.test(value) && harmlessValues.some((harmless) => harmless.test(inner))) return [];
      return [{ start: start + margin, end: start + margin + inner.length }];
    }),
  );
  const random = [
    ...text.replace(publicData, (data) => " ".repeat(data.length)).matchAll(/[\w+/-]{20,4000}={0,2}/g),
  ].filter(([candidate]) => looksRandom(candidate));
  return [...named, ...random.map(({ 0: found, index }) => ({ start: index, end: index + found.length }))];
}

/** Every text is searched for every known value, so a host must not be able to supply any number of them. */
const maximumKnown = 1000;

/** Finds secrets by their form, and by their value if another text of the same hosts has revealed it. */
export class SecretLocator {
  readonly #known = new Set<string>();

  /** Remembers the secrets of a text. A plain word such as `postgres` is ignored, because it also has other uses. */
  learn(text: string, stock?: string): void {
    for (const { start, end } of locate(text, [], stock)) {
      const value = text.slice(start, end);
      if (this.#known.size >= maximumKnown) return;
      if (/^\S{8,200}$/.test(value) && !/^[A-Z]?[a-z_.-]+;?$/.test(value)) this.#known.add(value);
    }
  }

  /**
   * Returns the secrets of a text in order, without overlaps.
   * @param stock the text as its package ships it. Its lines are public.
   */
  locate(text: string, stock?: string): readonly SecretRange[] {
    return locate(text, [...this.#known], stock);
  }

  /** Returns a text in which each secret is replaced with a placeholder. */
  redact(text: string): string {
    return this.locate(text).reduceRight(
      (rest, { start, end }) => `${rest.slice(0, start)}(secret)${rest.slice(end)}`,
      text,
    );
  }
}

function locate(text: string, known: readonly string[], stock = ""): readonly SecretRange[] {
  const found = [...listMatches(text)];
  for (const value of known)
    for (let start = text.indexOf(value); start >= 0; start = text.indexOf(value, start + value.length))
      found.push({ start, end: start + value.length });
  const stockLines = new Set(stock.split("\n"));
  const isStock = ({ start, end }: SecretRange): boolean => {
    // A stock line is short, and the search for its ends must not take time in proportion to the text.
    const [before, after] = [text.slice(Math.max(0, start - 500), start), text.slice(end, end + 500)];
    return stockLines.has(
      before.slice(before.lastIndexOf("\n") + 1) + text.slice(start, end) + after.split("\n", 1)[0],
    );
  };
  const merged: SecretRange[] = [];
  for (const { start, end } of found.filter((range) => !isStock(range)).sort((a, b) => a.start - b.start)) {
    const last = merged.at(-1);
    if (last === undefined || start > last.end) merged.push({ start, end });
    else merged[merged.length - 1] = { start: last.start, end: Math.max(end, last.end) };
  }
  return merged;
}
