"""The template that `learnetcd lesson new` copies."""
