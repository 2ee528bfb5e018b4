/** @module Wraps the plug-in under test, so that tests can record its calls, kill it and restart it. */

import type { GrpcRequestSender } from "../../plugins/program/grpc-method-call.ts";
import type { PluginLaunchOptions } from "../../plugins/program/launch-options.ts";
import {
  type SynchronousPluginClient,
  startBlockingPlugin,
} from "../../plugins/program/synchronous-plugin-client.ts";

export interface RecordedGrpcCall {
  readonly path: string;
  readonly request: Uint8Array;
  readonly response: Uint8Array;
}

export class PluginUnderTest {
  /** The successful calls that were made through {@link send}, in order. */
  readonly calls: RecordedGrpcCall[] = [];
  /** If set, the plug-in is killed the next time the gRPC method with this path is called, to simulate a crash. */
  killOnMethod: string | undefined;
  readonly launch: PluginLaunchOptions;
  plugin: SynchronousPluginClient;

  constructor(launch: PluginLaunchOptions, plugin: SynchronousPluginClient) {
    this.launch = launch;
    this.plugin = plugin;
  }

  readonly send: GrpcRequestSender = (path, request) => {
    if (path === this.killOnMethod) {
      this.killOnMethod = undefined;
      process.kill(-this.plugin.pid, "SIGKILL");
    }
    const response = this.plugin.send(path, request);
    this.calls.push({ path, request, response });
    return response;
  };

  async restart(): Promise<void> {
    await this.plugin.close();
    this.plugin = await startBlockingPlugin(this.launch);
  }
}
