/** @module The private directory in which `conn3x dev-fleet` keeps its databases, keys and settings. */

import { randomBytes } from "node:crypto";
import { existsSync, lstatSync, realpathSync, statSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { systemErrorSentence } from "../../../diagnostics/system-error.ts";
import { BackendError } from "../../../fleet/index.ts";
import { quote } from "../../../host/shell/script.ts";
import { makeDirectory } from "../../../platform/files/make-directory.ts";
import { readRegularSync } from "../../../platform/files/read-regular.ts";
import { writeFileSync } from "../../../platform/files/write.ts";

/** The name and the port of the database. The port is only a part of the socket's name. */
export const database = { user: "conn3x", port: 5432 } as const;

/** The longest path of a Unix socket on macOS, in bytes. Linux permits 107. */
const maxSocketPath = 103;

/** The directory's permissions are the only access control of PostgreSQL's socket and of the keys. */
export class DevDirectory {
  readonly path: string;

  /**
   * Creates the directory if it is missing.
   * @throws BackendError if it cannot be created, or if other users can access it
   */
  constructor(option: string | undefined) {
    const states = process.env.XDG_STATE_HOME || join(homedir(), ".local/state");
    this.path = resolve(option ?? join(states, "conn3x/dev-fleet"));
    const problem = prepareDirectory(this.path);
    if (problem !== undefined)
      throw new BackendError(
        "dev-fleet-invalid-directory",
        "Invalid directory for a local fleet",
        `${this.path}: ${problem} Choose a new directory with -dir.`,
      );
  }

  locate(name: string): string {
    return join(this.path, name);
  }

  /** Creates a file unless it exists, and returns its content. */
  ensureFile(name: string, createContent: () => string): string {
    if (!existsSync(this.locate(name))) this.writeFile(name, createContent());
    return readRegularSync(this.locate(name)).toString();
  }

  writeFile(name: string, content: string): void {
    writeFileSync(this.locate(name), content, { mode: 0o600 });
  }

  /** Writes the variables for clients to `env.sh`, and returns those that the workers need too. */
  writeEnvironment(temporalAddress: string): Readonly<Record<string, string>> {
    const passphrase = this.ensureFile("passphrase", () => randomBytes(32).toString("hex"));
    const host = this.path.replace(/['\\]/g, "\\$&");
    const shared = {
      PG_CONN_STR: `host='${host}' port=${database.port} user=${database.user} dbname=postgres`,
      TF_ENCRYPTION: formatEncryption(passphrase),
      // These override any settings for another Temporal service that the user's environment contains.
      TEMPORAL_ADDRESS: temporalAddress,
      TEMPORAL_NAMESPACE: "default",
      TEMPORAL_TLS: "false",
    };
    const variables = Object.entries({ ...shared, CONN3X_SIGNING_KEY: this.locate("signing-key") });
    const lines = [
      ...variables.map(([name, value]) => `export ${name}=${quote(value)}`),
      // The key for another service would be sent without TLS to any program that listens on the local port.
      "unset TEMPORAL_API_KEY CONN3X_TEMPORAL_API_KEY_FILE",
    ];
    this.writeFile("env.sh", `${lines.join("\n")}\n`);
    return shared;
  }
}

/** Creates the directory, and returns a sentence that explains why it cannot be used. */
function prepareDirectory(path: string): string | undefined {
  if (Buffer.byteLength(join(path, `.s.PGSQL.${database.port}`)) > maxSocketPath)
    return "The path is too long for the socket of PostgreSQL.";
  try {
    makeDirectory(path, 0o700);
    const { uid, mode } = statSync(path);
    if (uid !== process.getuid?.() || (mode & 0o077) !== 0)
      return "The directory will contain keys, so it must belong to you and have the mode 0700.";
    const unsafe = [path, realpathSync(path)].flatMap(listAncestors).find(isReplaceableByOthers);
    return unsafe && `Another user controls ${unsafe}, and could therefore replace the directory.`;
  } catch (error) {
    return systemErrorSentence(error);
  }
}

const listAncestors = (path: string): readonly string[] =>
  path === dirname(path) ? [path] : [path, ...listAncestors(dirname(path))];

/**
 * Checks whether another user can redirect a path or rename its entries. The sticky bit, as on /tmp, prevents renaming.
 * Write access for the user's own group is accepted, because many distributions give each user a private group.
 */
function isReplaceableByOthers(path: string): boolean {
  const status = lstatSync(path);
  if (status.uid !== 0 && status.uid !== process.getuid?.()) return true;
  const othersWrite = status.gid === process.getgid?.() ? 0o002 : 0o022;
  return status.isDirectory() && (status.mode & othersWrite) !== 0 && (status.mode & 0o1000) === 0;
}

const formatEncryption = (passphrase: string): string => `key_provider "pbkdf2" "dev_fleet" {
  passphrase = "${passphrase}"
}
method "aes_gcm" "dev_fleet" {
  keys = key_provider.pbkdf2.dev_fleet
}
state {
  method   = method.aes_gcm.dev_fleet
  enforced = true
}`;
