version: 2
updates:
  - package-ecosystem: cargo
    directories: [/]
    schedule:
      interval: monthly
    groups:
      cargo:
        patterns: ["*"]
  - package-ecosystem: npm
    directories: [/xtask, /tests/browser, /tests/hosts, /tests/lint]
    schedule:
      interval: monthly
    groups:
      npm:
        patterns: ["*"]
  - package-ecosystem: pip
    directories: [/tests/snippets, /tests/hosts]
    schedule:
      interval: monthly
    groups:
      pip:
        patterns: ["*"]
  - package-ecosystem: github-actions
    directories: [/, /.github/actions/setup]
    schedule:
      interval: monthly
    groups:
      github-actions:
        patterns: ["*"]
