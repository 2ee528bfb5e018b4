/**
 * @module `data "conn3x_file"`: a file of a host.
 */
import { isUtf8 } from "node:buffer";
import { createHash } from "node:crypto";
import {
  absolutePath,
  bool,
  defineDataSource,
  findSquatted,
  number,
  observeMetadata,
  string,
  textFileFacts,
} from "../../framework/index.ts";

const computed = (description: string) => string({ computed: true, description });

export const fileData = defineDataSource({
  name: "file",
  example: `data "conn3x_file" "host_key" {
  path = "/etc/ssh/ssh_host_ed25519_key.pub"

  ssh {
    address = "db1.example.org"
  }
}`,
  description:
    "A regular file of up to 4 MiB. A missing file is no error: `exists` is false, and the other attributes are null. In a directory such as `/tmp`, the file must belong to root or the effective user. Wrap a secret content in `sensitive()` where it is used.",
  settings: {
    path: { ...absolutePath(() => undefined), identity: false, description: "Absolute path on the host." },
    follow: bool({
      optional: true,
      description:
        "Whether a symbolic link at the path is followed; one that another user can change never is. Default false.",
    }),
    exists: bool({ computed: true, description: "Whether there is a file." }),
    content: computed("The content as text; null if it is not UTF-8."),
    content_base64: computed("The content's bytes, in Base64."),
    sha256: computed("SHA-256 of the content, in hexadecimal."),
    size: number({ computed: true, description: "Size in bytes." }),
    mode: computed("Permissions as four octal digits."),
    owner: computed("Name of the owner, or the number where it has none."),
    group: computed("Name of the group, or the number where it has none."),
  },
  query: textFileFacts(({ path, follow }: { path: string; follow: boolean | null }) => [
    path,
    follow === true,
  ]),
  run({ settings: { path }, facts: { file } }) {
    const squatted = findSquatted(path, file, undefined);
    if (squatted === undefined) return [];
    const detail = `On the host, ${squatted} is in a directory that every user can write to, so any user could have supplied the content. Choose another path, or read the file as its owner with become_user in the ssh block.`;
    return [{ do: "refuse", code: "untrusted-path-owner", summary: "Path belongs to another user", detail }];
  },
  result({ facts: { content, file } }) {
    if (content === undefined || file === undefined) return { exists: false };
    return {
      exists: true,
      content: isUtf8(content) ? content.toString("utf8") : null,
      content_base64: content.toString("base64"),
      sha256: createHash("sha256").update(content).digest("hex"),
      size: content.length,
      ...observeMetadata(file, {}),
    };
  },
});
