---
# A rule of ast-grep, for `make density`.
id: nested-conditional
language: python
severity: error
message: A conditional expression inside another is hard to read. Use if statements, or a function that returns early.
rule:
  kind: conditional_expression
  has:
    any:
      - kind: conditional_expression
      - {kind: parenthesized_expression, has: {kind: conditional_expression}}
