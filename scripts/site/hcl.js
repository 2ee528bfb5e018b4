// The highlight.js build in mdBook does not support HCL.
hljs.registerLanguage("hcl", () => {
  const interpolation = { className: "subst", begin: /\$\{/, end: /\}/ };
  return {
    keywords: { keyword: "for in if", literal: "true false null" },
    contains: [
      hljs.HASH_COMMENT_MODE,
      hljs.NUMBER_MODE,
      { className: "string", begin: '"', end: /"|$/, contains: [hljs.BACKSLASH_ESCAPE, interpolation] },
      { className: "string", begin: /<<-?[A-Z]+$/, end: /^ *[A-Z]+$/, contains: [interpolation] },
      { className: "keyword", begin: /^ *\w+(?=(?: "[^"]*")* \{)/ },
    ],
  };
});
for (const block of document.querySelectorAll("code.language-hcl")) hljs.highlightBlock(block);
