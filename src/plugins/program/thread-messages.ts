/**
 * @module What passes between the main thread and the worker thread of a plug-in.
 */
import type { MessagePort } from "node:worker_threads";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { PemCertificate } from "../../platform/grpc/certificate.ts";
import type { Launch } from "./launch.ts";

export interface ThreadData {
  readonly launch: Launch;
  readonly certificate: PemCertificate;
  /** Carries a {@link Reply} with the process id, then one with the answer for each {@link ThreadRequest}. Closing it ends the plug-in. */
  readonly port: MessagePort;
  /** Shared memory: the number of calls that have been answered. */
  readonly answered: Int32Array;
}

export interface ThreadRequest {
  readonly path: string;
  readonly request: Uint8Array;
}

export type Reply<T> =
  | { readonly value: T }
  | { readonly fault: Diagnostic; readonly status: string | undefined };
