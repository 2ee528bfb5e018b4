/** @module Defines the patterns of secrets in text. They use bounded repetition, because a text can be megabytes long. */
import { privateKeyPattern } from "./private-keys.ts";

export const secretWord =
  "(?:pass(?:word|wd|phrase)|requirepass|(?:db|mysql|redis|smtp|admin|root|default)_(?:pass|pwd)|secret|token|(?:api|secret|secret[_-]access)[_-]?key(?:_base)?)";
const value = String.raw`("[^"\n]{1,500}"|'[^'\n]{1,500}'|[^\s"',;&]{1,500})`;

/**
 * The regular expressions that detect secrets. If a pattern has a capture group, that group is the secret. Otherwise,
 * the entire match is.
 */
export const secretPatterns: readonly (readonly [description: string, pattern: RegExp])[] = [
  ["a private key", new RegExp(privateKeyPattern, "g")],
  ["a WireGuard key", /\b(?:Private|Preshared)Key {0,9}= {0,9}([A-Za-z0-9+/]{43}=)/g],
  [
    "an access token",
    /\b(?:(?:AKIA|ASIA)[A-Z0-9]{16}\b|gh[pousr]_\w{36,255}|github_pat_\w{22,255}|glpat-[\w-]{20,255}|xox[abps]-[\w-]{10,255}|sk_live_\w{16,255})/g,
  ],
  ["a URL with a password", /:\/\/[^\s/:@"']{0,200}:([^\s/@"']{1,500})@/g],
  ["an authorization header", /\bAuthorization: {0,3}(?:Bearer|Basic|token) ([^\s"']{1,4000})/gi],
  [
    "a password on a command line",
    new RegExp(
      String.raw`(?:\b(?:mysql|mariadb)[\w-]{0,9}(?= )[^\n|;&]{0,200}? -p|\bsshpass -p ?|\bcurl(?= )[^\n|;&]{0,200}? (?:-u|--user) ["']?[^\s:]{1,99}:| --password )${value}`,
      "g",
    ),
  ],
  [
    "a password",
    new RegExp(
      String.raw`(?:^[ \t]{0,40}(?:(?:requirepass|masterauth|bindpw|auth_pass)[ \t]{1,40}|psk=)|\bmachine \S{1,255}\s{1,40}login \S{1,99}\s{1,40}password )${value}`,
      "gim",
    ),
  ],
  ["a password in XML", /<password>([^<\n]{1,500})<\//gi],
  [
    "a password in PHP",
    new RegExp(String.raw`\bdefine\( ?["']\w{0,40}${secretWord}["'], ?(?=["'])${value}`, "gi"),
  ],
  ["a password in SQL", /\b(?:IDENTIFIED BY|PASSWORD) '([^'\n]{1,500})'/gi],
  [
    "a password or token",
    new RegExp(
      String.raw`(?=${secretWord})(?<!no|/|\$\{?\w{0,40})${secretWord}\\?["']?[ \t]{0,40}(?:=>?|:(?=[ \t"']))[ \t]{0,40}\\?${value}`,
      "gim",
    ),
  ],
];
