/** @module The `conn3x_file` data source, which reads a file from a host. */
import { hash } from "node:crypto";
import {
  absolutePath,
  bool,
  defineDataSource,
  defineTextFileQuery,
  number,
  observeMetadata,
  omissionPrefix,
  readFailureRefusal,
  refuseSquatted,
  string,
} from "../../framework/index.ts";
import { explainPrivateFile, readFileSettings, toContentResults } from "../read_file/read-file.ts";

const { sensitive, content, content_base64, sensitive_content, sensitive_content_base64 } = readFileSettings;
const computed = (description: string) => string({ computed: true, description });

export const fileData = defineDataSource({
  name: "file",
  example: `data "conn3x_file" "host_key" {
  path = "/etc/ssh/ssh_host_ed25519_key.pub"

  ssh = {
    address = "db1.example.org"
  }
}`,
  description:
    "Reads a regular file of up to 4 MiB and 250,000 lines from a host. If the file does not exist, `exists` is false and the other attributes are null. In a world-writable directory such as `/tmp`, the file must be owned by a trusted user.",
  settings: {
    path: {
      ...absolutePath({}, { role: "read", guarded: true }),
      identity: false,
      description: "The absolute path of the file on the host.",
    },
    follow: bool({
      optional: true,
      description:
        "Whether to follow a symbolic link at the path. An untrusted user's link is followed only to a place that the user can replace anyway. Defaults to `false`.",
    }),
    exists: bool({ computed: true, description: "Whether the file exists." }),
    ...{ sensitive, content, content_base64, sensitive_content, sensitive_content_base64 },
    sha256: computed("The SHA-256 hash of the content, in hexadecimal. It is null if the content is secret."),
    size: number({ computed: true, description: "The size of the file in bytes." }),
    mode: computed("The permissions of the file as four octal digits."),
    owner: computed("The name of the file's owner, or the numeric user ID if it has no name."),
    group: computed("The name of the file's group, or the numeric group ID if it has no name."),
  },
  query: defineTextFileQuery(({ path, follow }: { path: string; follow: boolean | null }) => [
    path,
    follow === true,
  ]),
  run({ settings: { path, sensitive }, facts }) {
    const reason = explainPrivateFile(facts, sensitive);
    const refusal =
      refuseSquatted(path, facts.file) ??
      (reason && readFailureRefusal(path, { state: "unreadable", why: reason }));
    return refusal ? [refusal] : [];
  },
  result({ settings, facts: { content, file } }) {
    if (content === undefined || file === undefined) return { exists: false };
    const results = toContentResults(content, settings.sensitive);
    const isPublic = results.content_base64?.startsWith(omissionPrefix) === false;
    return {
      exists: true,
      ...results,
      sha256: isPublic ? hash("sha256", content) : null,
      size: content.length,
      ...observeMetadata(file, {}),
    };
  },
});
