/**
 * @module Validates host and user names that are inserted into commands. The rules are those of `valid_hostname` and
 * `valid_ruser` in OpenSSH's ssh.c, which prevent shell injection through proxy commands.
 */

/**
 * Validates a host name or address.
 *
 * @returns the violated rule, such as `must not be empty`, or undefined if the name is valid
 */
export function validateHostName(name: string): string | undefined {
  if (name === "") return "must not be empty";
  if (name.startsWith("-")) return 'must not start with "-"';
  if (/[\s\p{Cc}]/u.test(name)) return "must not contain whitespace or control characters";
  if (/['"`$\\;&<>|(){},]/.test(name)) return `must not contain ${shellMetacharacters}`;
  return undefined;
}

/**
 * Validates a login user name. Backslashes and dollar signs are allowed, because domain and machine accounts use them.
 *
 * @returns the violated rule, such as `must not be empty`, or undefined if the name is valid
 */
export function validateUserName(name: string): string | undefined {
  if (name === "") return "must not be empty";
  if (name.startsWith("-")) return 'must not start with "-"';
  if (/\p{Cc}/u.test(name)) return "must not contain control characters";
  if (/\s-/.test(name)) return 'must not contain "-" after whitespace';
  if (name.endsWith("\\")) return "must not end with a backslash";
  if (/['"`;&<>|(){}]/.test(name)) return `must not contain ${shellMetacharacters}`;
  return undefined;
}

const shellMetacharacters = "quotes, brackets or other shell metacharacters";
