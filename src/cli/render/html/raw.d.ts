/**
 * Declares imports of a file as a string. Vite needs the `?raw` suffix and esbuild needs `with { type: "text" }`, so
 * each import uses both.
 */
declare module "*?raw" {
  const text: string;
  // biome-ignore lint/style/noDefaultExport: Both loaders provide the content as the default export.
  export default text;
}
