/** A Node.js binary for one platform. */
export interface Runtime {
  /** The platform in the notation of the registries, such as `linux_amd64`. */
  readonly platform: string;
  readonly version: string;
  readonly binary: Buffer;
  readonly licence: Buffer;
}

export function readRuntime(directory?: string): Runtime;
