import { isUtf8 } from "node:buffer";
import { hash } from "node:crypto";
import { largeFileBytes } from "../../host/shell/large-file-hashes.ts";
import { checkConfiguredPath } from "../../platform/files/file-access-boundary.ts";
import { getRegularFileSize, readRegular } from "../../platform/files/read-regular.ts";
import type { LocalFile } from "../../resources/framework/local-file.ts";
import { maxDiffBytes } from "../../resources/framework/plan-display.ts";
import { containsPrivateKey } from "../../values/secrets/private-keys.ts";
import { findCertificate } from "./find-certificate.ts";
import { hashFile } from "./hash-file.ts";
import { describeSourceError } from "./scan-local-directory.ts";

/**
 * Returns the size and hash of a file on the controller, or the reason why it is unreadable.
 * @param onLargeFile called before a large file is hashed
 */
export async function inspectLocalFile(path: string, onLargeFile?: () => void): Promise<LocalFile> {
  try {
    checkConfiguredPath(path, "read");
    const size = await getRegularFileSize(path);
    if (size >= largeFileBytes) onLargeFile?.();
    if (size > maxDiffBytes) return { state: "file", size, sha256: await hashFile(path) };
    const bytes = await readRegular(path);
    const sha256 = hash("sha256", bytes);
    const certificate = findCertificate(bytes);
    const file = { state: "file", size, sha256, ...(certificate && { certificate }) } as const;
    if (containsPrivateKey(bytes)) return { ...file, hasPrivateKey: true };
    return { ...file, ...(isUtf8(bytes) && { text: bytes.toString("utf8") }) };
  } catch (error) {
    return { state: "unreadable", why: describeSourceError(path, error) };
  }
}
