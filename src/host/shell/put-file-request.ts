/**
 * @module Defines the request to write a file on a host. Resource types create these requests, and the SSH session
 * executes them.
 */

/** The options for writing a file on a host. The content is passed separately. */
export interface PutFileRequest {
  /** The absolute path of the file on the host. */
  readonly path: string;
  /** The permission bits. By default, an existing file keeps its mode and a new file has mode 0644. */
  readonly mode?: number;
  /**
   * The owner's name or UID. By default, an existing file keeps its owner and a new file belongs to the effective user.
   */
  readonly owner?: string;
  readonly group?: string;
  /**
   * The user (name or UID) who is trusted to own a parent directory inside a world-writable location such as `/tmp`.
   * This guards against directories that an attacker created in advance. Defaults to `owner`.
   */
  readonly directoryOwner?: string;
  /**
   * Whether the content is a secret. In a directory that other users can modify, the file then inherits attributes only
   * from a file of the untrusted user in `owner`. Otherwise, it belongs to the effective user and has mode 0600 by default.
   */
  readonly isSecret?: boolean;
  /** Whether to fail instead of writing a file whose content a later read would withhold (see `safety-checks.sh`). */
  readonly mustBeReadable?: boolean;
  /** The user for whom the content adds an SSH key. The write fails if the file belongs to another account. */
  readonly keyUser?: string;
  /** Whether to write to the target of a symbolic link at `path`. If false, the link itself is replaced. */
  readonly follow: boolean;
  /**
   * Whether to create missing parent directories with mode 0755. They are removed again if the write fails. By default,
   * a missing parent is an error.
   */
  readonly parents?: boolean;
  /**
   * A command that validates the new file before it replaces the old one. `%s` expands to the quoted path of the new
   * file, and `%%` to a percent sign. If the command exits with a non-zero status, the old file is left unchanged.
   */
  readonly validate?: string;
  /**
   * The files and directories on the host that the content was built from. If an untrusted user can modify one, `validate`
   * runs as the owner of the new file, and the write fails if that is root or the login.
   */
  readonly sources?: readonly string[];
  /** The UID that owned the file when it was read, if the file is one of its own `sources`. */
  readonly sourceUid?: number;
  /**
   * Whether the `validate` command is built into Conn3x rather than supplied by the user. A built-in command runs in
   * the existing shell, which saves a `sudo` call.
   */
  readonly isValidationBuiltIn?: boolean;
  /**
   * The SHA-256 hash of the content that the new content is an edit of, or an empty string if the file was missing. If the
   * file has changed since, the write fails with the cause `edit-conflict` (rule P7). By default, any content is replaced.
   */
  readonly original?: string;
  /** Whether to keep a backup of the replaced file, named `PATH.YYYY-MM-DDTHHMMSSZ-RANDOM~`. */
  readonly backup?: boolean;
  /**
   * Whether to overwrite an existing file instead of replacing it, after the content has been uploaded to a temporary
   * file. This preserves hard links, bind mounts and the ACL, but is not atomic.
   */
  readonly inPlace?: boolean;
}
