export default {
  // Elements are made one by one, so that no text is ever parsed as markup.
  compilerOptions: { runes: true, fragments: 'tree' },
};
