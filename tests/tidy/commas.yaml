# SPDX-License-Identifier: Apache-2.0
# For clang-tidy: no comma operator joins statements. Fold expressions and the headers of for loops may have one.
# lint.py chooses the files. The compiler's -Wcomma would miss `return f(), false;` if f returns void.
Checks: -*,custom-comma-operator
WarningsAsErrors: '*'
CustomChecks:
  - Name: comma-operator
    Query: >
      match binaryOperation(
      hasOperatorName(","),
      expr().bind("comma"),
      unless(isInTemplateInstantiation()),
      unless(hasParent(binaryOperation(hasOperatorName(",")))),
      unless(hasAncestor(forStmt(anyOf(
      hasLoopInit(expr(ignoringImplicit(equalsBoundNode("comma")))),
      hasIncrement(expr(ignoringImplicit(equalsBoundNode("comma")))))))))
    Diagnostic:
      - BindName: comma
        Message: a comma operator joins statements; write one statement for each step
        Level: Warning
