/**
 * @module The plug-in under test, with a record of its calls.
 */
import { type BlockingPlugin, startBlockingPlugin } from "../../plugins/program/blocking-plugin.ts";
import type { Launch } from "../../plugins/program/launch.ts";
import type { Send } from "../../plugins/program/method.ts";

export interface RecordedCall {
  readonly path: string;
  readonly request: Uint8Array;
  readonly answer: Uint8Array;
}

export class PluginUnderTest {
  /** Those that {@link send} has had answered, in order. */
  readonly calls: RecordedCall[] = [];
  /** The path of the method in whose next call the process is killed. */
  killedIn: string | undefined;

  constructor(
    readonly launch: Launch,
    public plugin: BlockingPlugin,
  ) {}

  readonly send: Send = (path, request) => {
    if (path === this.killedIn) {
      this.killedIn = undefined;
      process.kill(-this.plugin.pid, "SIGKILL");
    }
    const answer = this.plugin.send(path, request);
    this.calls.push({ path, request, answer });
    return answer;
  };

  async restart(): Promise<void> {
    await this.plugin.close();
    this.plugin = await startBlockingPlugin(this.launch);
  }
}
