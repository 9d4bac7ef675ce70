"""The glossary shared by the lessons, the book and the TUI."""

from __future__ import annotations

from learnetcd.views.controller.glossary import GLOSSARY

__all__ = ["GLOSSARY"]
