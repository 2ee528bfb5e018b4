import type { Plugin as EsbuildPlugin } from "esbuild";
import type { Plugin as VitePlugin } from "vite";

export function stripShell(source: string): string;
export function stripDirectives(source: string): string;
export const esbuildShellText: EsbuildPlugin;
export const viteShellText: VitePlugin;
