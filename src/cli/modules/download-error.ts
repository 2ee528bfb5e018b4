/** @module The error that stops the download of a module package. */

/** A failed download. The message consists of complete sentences and contains no credentials. */
export class DownloadError extends Error {
  override readonly name = "DownloadError";
}
